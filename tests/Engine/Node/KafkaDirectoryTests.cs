using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>Starts a node on files as Kafka or an operator leaves them.</summary>
public sealed class KafkaDirectoryTests
{
    private const string Segment = "00000000000000000000.log";

    private readonly NodeBench _bench = new(1, "metadata.log.max.snapshot.interval.ms=1000");

    public KafkaDirectoryTests()
    {
        Fill();
        _bench.World.Damage.Add(Disk, _bench.World.Now);    // the oracles do not know the changed files
    }

    private SimDisk Disk => _bench.World.Node(new NodeId(1)).Disks[0];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_replica_keeps_the_records_around_gaps_that_Kafka_has_not_recorded(bool isClean)
    {
        if (isClean)
        {
            _bench.Stop();
        }
        var files = WithGaps();
        Assert.True(files.Remove(GapMarker.FileName));
        _bench.Crash(CrashKind.Process, _ => Disk.Replace("t-0", files));
        Assert.Equal(["b", "d"], Fetched());
        _bench.Crash(CrashKind.PowerCut);
        _bench.Restart();

        Assert.Equal(["b", "d"], Fetched());
        Assert.Contains($"t-0/{GapMarker.FileName}", Disk.FilePaths());
    }

    [Fact]
    public void A_raised_last_offset_is_not_taken_for_a_gap_of_Kafka()
    {
        _bench.Stop();
        var files = Disk.CopyOf("t-0")!;
        files.Remove(GapMarker.FileName);
        files[Segment][(files[Segment].Length / 4 * 3) + 5] = 1;
        _bench.Crash(CrashKind.Process, _ => Disk.Replace("t-0", files));
        Assert.NotEqual(ErrorCode.None, FetchError());
        _bench.Crash(CrashKind.Process);

        Assert.NotEqual(ErrorCode.None, FetchError());
        Assert.Equal(files[Segment], Disk.Contents($"t-0/{Segment}"));
    }

    [Fact]
    public void A_gap_that_nothing_explains_leaves_the_log_offline_and_unchanged()
    {
        var files = WithGaps();
        _bench.Crash(CrashKind.Process, _ => Disk.Replace("t-0", files));

        Assert.NotEqual(ErrorCode.None, FetchError());
        Assert.Equal(files[Segment], Disk.Contents($"t-0/{Segment}"));
    }

    [Fact]
    public void A_replica_is_described_as_damaged_once_a_fetch_has_failed()
    {
        for (var i = 0; i < 2; i++)
        {
            _bench.Ask<ProduceResponse>(_bench.Connect(), _bench.Produce("t", new string('x', 5_000)), 9);
        }
        _bench.Stop();
        var files = Disk.CopyOf("t-0")!;
        files[Segment][StoredBatch.HeaderBytes] ^= 1;
        _bench.Crash(CrashKind.Process, _ => Disk.Replace("t-0", files));

        Assert.False(IsDamaged());
        Assert.Equal(ErrorCode.CorruptMessage, FetchError());
        Assert.True(IsDamaged());

        bool IsDamaged() => _bench
            .Ask<DescribeLogDirsResponse>(_bench.Connect(), new DescribeLogDirsRequest { Topics = null }, 4)
            .Results[0].Topics[0].Partitions[0].IsDamaged;
    }

    [Theory]
    [InlineData("do-not-delete", true)]
    [InlineData("t-0.do-not-delete", true)]
    [InlineData("for-the-future", true)]
    [InlineData("t-0.0123456789abcdef0123456789abcdef-delete", false)]
    [InlineData("t-0.0123456789abcdef0123456789abcdef-future", false)]
    public void Only_directories_that_a_broker_has_named_are_deleted(string name, bool isKept)
    {
        _bench.Crash(CrashKind.Process, _ => Disk.Replace(name, Disk.CopyOf("t-0")));

        Assert.Equal(isKept, Disk.FilePaths().Contains($"{name}/{Segment}"));
    }

    [Theory]
    [InlineData("0123456789abcdef0123456789abcdef", "t-0/")]
    [InlineData("AAAAAAAAAAAAAAAAAAAAKQ", "-stray/")]
    public void A_future_replica_without_a_source_is_kept(string id, string place)
    {
        var files = Disk.CopyOf("t-0")!;
        _bench.Crash(CrashKind.Process, _ =>
        {
            Disk.Replace("t-0");
            Disk.Replace($"t-0.{id}-future", files);
        });

        var path = Disk.FilePaths().Single(it => it.EndsWith(place + Segment));
        Assert.Equal(files[Segment], Disk.Contents(path));
    }

    /// <summary>The versions are those of MetadataVersion in Kafka 4.3.1.</summary>
    [Theory]
    [InlineData(7, 1, 0)]
    [InlineData(14, 2, 0)]
    [InlineData(17, 3, 1)]
    [InlineData(23, 3, 2)]
    [InlineData(30, 4, 2)]
    public void Metadata_records_have_the_versions_of_the_level(short level, int broker, int partition)
    {
        Format(level);
        Fill();
        _bench.RunForMs(2_000);
        _bench.Restart();

        Assert.Equal(["a", "b", "c", "d"], Fetched());
        Assert.Equal([broker], VersionsOf<RegisterBrokerRecord>());
        Assert.Equal([partition], VersionsOf<PartitionRecord>());
        Assert.Equal([partition], VersionsOf<PartitionChangeRecord>());
    }

    [Fact]
    public void A_feature_that_the_level_cannot_store_is_refused_until_the_level_is_raised()
    {
        Format(7);
        var user = new AlterUserScramCredentialsRequest { Upsertions = [new() { Name = "u" }] };

        Assert.Contains(
            "metadata.version=11",
            _bench.Ask<AlterUserScramCredentialsResponse>(_bench.Connect(), user, 0).Results[0].ErrorMessage);
        Assert.Contains("metadata.version=23", Raise("eligible.leader.replicas.version", 1));
        Assert.Null(Raise("metadata.version", 23));
        Assert.Null(Raise("eligible.leader.replicas.version", 1));

        string? Raise(string name, short to) => _bench.Ask<UpdateFeaturesResponse>(
            _bench.Connect(),
            new UpdateFeaturesRequest { FeatureUpdates = [new() { Feature = name, MaxVersionLevel = to }] },
            1).ErrorMessage;
    }

    [Fact]
    public void The_first_records_may_be_in_the_snapshot_at_offset_0_as_Kafka_44_writes_them()
    {
        Format(33, isInSnapshot: true);
        Fill();
        _bench.Restart();

        Assert.Equal(33, _bench.Node.Metadata.Image.FeatureLevel("metadata.version"));
    }

    private void Format(short level, bool isInSnapshot = false)
    {
        var first = new FeatureLevelRecord { Name = "metadata.version", FeatureLevel = level };
        var bytes = new MetadataSnapshot(default, [first], null)
            .Write(new(_bench.ClientShard), static _ => 0);
        var (files, identity) = (Disk.CopyOf(MetadataQuorum.Directory)!, Disk.Contents("meta.properties")!);
        files.Clear();
        _bench.Crash(CrashKind.Process, _ =>
        {
            Disk.Wipe();
            if (isInSnapshot)
            {
                files.Add("00000000000000000000-0000000000.checkpoint", bytes);
                Disk.Put("meta.properties", identity);
                Disk.Replace(MetadataQuorum.Directory, files);
            }
            else
            {
                Disk.Put("bootstrap.checkpoint", bytes);
            }
        });
    }

    private SortedSet<int> VersionsOf<T>()
    {
        var versions = new SortedSet<int>();
        var batches = new RecordBatchReader(Disk.CopyOf(MetadataQuorum.Directory)!
            .Where(static file => file.Key.EndsWith(".log") || file.Key.EndsWith(".checkpoint"))
            .SelectMany(static file => file.Value).ToArray());
        while (batches.TryRead(out var batch))
        {
            var records = new RecordReader(batch.Body, batch.RecordsCount);
            while (!batch.Attributes.IsControl && records.TryRead(out var record))
            {
                var reader = new WireReader(record.Value.Bytes.ToArray());
                if (MetadataRecordFrame.Read(ref reader, out var version) is T)
                {
                    versions.Add(version);
                }
            }
        }
        return versions;
    }

    private void Fill()
    {
        var client = _bench.Connect();
        _bench.CreateTopic(client, "t");
        foreach (var value in "abcd")
        {
            _bench.Ask<ProduceResponse>(client, _bench.Produce("t", $"{value}"), 9);
        }
    }

    /// <summary>Returns the partition's files without the first and the third batch.</summary>
    private SortedDictionary<string, byte[]> WithGaps()
    {
        var files = Disk.CopyOf("t-0")!;
        var batches = files[Segment].Chunk(files[Segment].Length / 4).ToList();
        files[Segment] = [.. batches[1], .. batches[3]];
        return files;
    }

    private List<string> Fetched() => _bench.Fetched(_bench.Connect(), "t");

    private ErrorCode FetchError() => _bench
        .Ask<FetchResponse>(_bench.Connect(), NodeBench.Fetch("t", 0, waitMs: 0), 12)
        .Responses[0].Partitions[0].ErrorCode;
}
