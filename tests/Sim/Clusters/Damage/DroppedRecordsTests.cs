using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Health;
using Testbed.Node.Serving;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>An unclean election makes the former leader truncate five acknowledged records.</summary>
public sealed class DroppedRecordsTests
{
    private const string Segment = "t-0/00000000000000000000.log";
    private static readonly TopicPartition One = new("t", 0);
    private static readonly NodeId Former = new(1);
    private static readonly NodeId Elected = new(2);

    private readonly ClusterBench _bench =
        new(seed: 1, count: 5, settings: ["log.retention.check.interval.ms=1000"]);

    private readonly byte[] _dropped;

    public DroppedRecordsTests()
    {
        var topic = new NewTopic(One.Topic)
        {
            Assignment = [[Former.Value, Elected.Value]],
            Configs = [new("min.insync.replicas", "1")],
        };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
        _bench.SendAll(One, 3);
        var sharedBytes = Disk.Contents(Segment)!.Length;
        _bench.Crash(Elected, CrashKind.Process);
        _bench.World.RunForMs(15_000);
        _bench.SendAll(One, 5, fill: 1);
        _dropped = Disk.Contents(Segment)![sharedBytes..];
        _bench.Crash(Former, CrashKind.Process);
        _bench.World.Restart(Elected);
        _bench.World.RunForMs(20_000);
        Assert.Equal(ErrorCode.None, _bench.ElectUncleanly(One));
        _bench.World.RunForMs(1_000);
        _bench.SendAll(One, 1, fill: 2);
        _bench.World.Restart(Former);
        _bench.World.RunForMs(10_000);
    }

    private SimDisk Disk => _bench.World.Node(Former).Disks[0];

    private List<string> Files =>
        [.. Disk.FilePaths().Where(static it => DroppedRecords.IsName(DiskTree.NameOf(it)))];

    [Fact]
    public void Exactly_those_records_are_kept_and_health_names_their_file_also_after_a_restart()
    {
        _bench.Crash(Former, CrashKind.PowerCut);
        _bench.World.Restart(Former);
        _bench.World.RunForMs(20_000);

        var file = Assert.Single(Files);
        Assert.Equal(_dropped, Disk.Contents(file));
        Assert.Contains($"`testbed log dump --records data/{file}`", Assert.Single(Reports()).Fix);
    }

    [Fact]
    public void Retention_deletes_them_and_ends_the_report()
    {
        _bench.Run(() => _bench.Admin.AlterConfigs(
            ConfigResourceKind.Topic, One.Topic, [new("retention.ms", "20000")], 5_000));

        _bench.Until(() => Files is [], 3_000);

        Assert.Empty(Reports());
    }

    [Fact]
    public void DeleteRecords_reaches_them()
    {
        _bench.DeleteBelow(Elected, One, 4);

        _bench.Until(() => Files is [], 3_000);
    }

    [Fact]
    public void They_go_with_their_topic()
    {
        Assert.Single(Files);

        _bench.Run(() => _bench.Admin.DeleteTopics([One.Topic], 5_000));

        _bench.Until(() => Files is [], 120_000);
    }

    private List<ClusterProblem> Reports() =>
        [.. _bench.Health().Warnings.Where(static it => it.Kind == NodeTrouble.RecordsTruncated)];
}
