using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Sim;
using Testbed.Tests.Engine.Node;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A follower catches up with a log that does not simply continue its own.</summary>
public sealed class FollowerResetTests
{
    private static readonly TopicPartition One = new("t", 0);

    private readonly ClusterBench _bench = new(seed: 1, count: 5);
    private readonly NodeId _first;
    private readonly NodeId _second;
    private readonly NodeId _added;

    public FollowerResetTests()
    {
        _first = _bench.Others[0];
        _second = _bench.Others[1];
        _added = _bench.Others[2];
        var topic = new NewTopic("t") { Assignment = [[_first.Value, _second.Value]] };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
    }

    private PartitionImage Image => _bench.Node(_bench.Controller).Metadata.Image.Topic("t")!.Partitions[0];

    [Fact]
    public void A_new_replica_copies_a_log_that_starts_within_a_batch()
    {
        _bench.SendAll(One, 10);
        _bench.DeleteBelow(_first, One, 5);

        AddReplica();

        Assert.Equal(0, Copy(_added).Log.Store.Segments[0].BaseOffset.Value);
        Assert.Equal(10, Copy(_added).Log.EndOffset.Value);
    }

    /// <summary>As the leader, the replica would otherwise append a retried batch again.</summary>
    [Fact]
    public void A_new_replica_knows_the_producers_of_deleted_records()
    {
        _bench.SendAll(One, 10);
        _bench.DeleteBelow(_first, One, 10);

        AddReplica();

        Assert.Equal(1, Copy(_added).Log.Producers.Count);
    }

    /// <summary>Its records below the leader's log start offset would leave wrong producer state.</summary>
    [Fact]
    public void A_follower_drops_uncommitted_records_whose_epoch_the_leader_has_deleted()
    {
        Write(3);
        _bench.Separate(_first, _second);
        Write(5);
        FailOver(_first, _second);
        _bench.Reunite(_first, _second);
        Write(5);
        _bench.DeleteBelow(_second, One, 6);

        Return(_first);

        Assert.Equal(6, Copy(_first).Log.Store.Segments[0].BaseOffset.Value);
    }

    /// <summary>Recovery would take the lower epoch of the leader's next batch for damage.</summary>
    [Fact]
    public void A_follower_drops_deleted_records_of_a_higher_epoch_after_an_unclean_election()
    {
        Write(3);
        _bench.Separate(_first, _second);
        Write(5);
        FailOver(_first, _second);
        _bench.Reunite(_first, _second);
        Write(3);
        _bench.DeleteBelow(_second, One, 5);
        FailOver(_second, NodeId.None);
        _bench.World.Restart(_first);
        _bench.Until(() => _bench.IsBooted(_first));
        Assert.Equal(ErrorCode.None, _bench.ElectUncleanly(One));

        Return(_second);

        Assert.Equal(5, Copy(_second).Log.Store.Segments[0].BaseOffset.Value);
    }

    /// <summary>The copy may have records that a later compaction has removed.</summary>
    [Fact]
    public void A_restored_older_copy_does_not_count_as_compacted()
    {
        Write(3);
        var disk = _bench.World.Node(_second).Disks[0];
        var older = disk.CopyOf("t-0");
        Write(5);
        _ = Copy(_second).Log.LogDir.CleanerOffsets.Save(One, new Offset(2));
        _bench.World.RunForMs(1_000);
        _bench.Crash(_second, CrashKind.Process);
        disk.Replace("t-0", older);

        Return(_second);

        Assert.Null(Copy(_second).Log.LogDir.CleanerOffsets.Find(One));
    }

    [Fact]
    public void A_waiting_fetch_ends_when_recovered_records_are_committed()
    {
        Write(3);
        _bench.Crash(_second, CrashKind.Process);
        _bench.Separate(_first, _second);
        _bench.World.Restart(_second);
        _bench.Until(() => _bench.IsBooted(_second));
        Assert.Equal((0, 3), (Copy(_second).HighWatermark.Value, Copy(_second).Log.EndOffset.Value));
        var client = _bench.Connect(_second, 9092);
        var request = new FetchRequest
        {
            MaxWaitMs = 50_000,
            MinBytes = 1,
            Topics = [new() { Topic = "t", Partitions = [new() { PartitionMaxBytes = 1_000_000 }] }],
        };
        client.Send(request, 12, 0);
        _bench.World.RunForMs(1_000);
        Assert.Empty(client.Answers);

        _bench.Reunite(_first, _second);
        _bench.Until(() => Copy(_second).HighWatermark.Value == 3);

        _bench.Until(() => client.Answers.Count > 0, limitMs: 100);
    }

    /// <summary>The follower pauses the partition, and keeps fetching the other one.</summary>
    [Fact]
    public void A_partition_that_the_leader_did_not_know_yet_is_soon_fetched_again()
    {
        Write(1);
        _bench.World.Node(_first).Disks[0].Faults =
            new SlowRequests(DiskRequestKind.Write, "__cluster_metadata", extraMs: 300);
        var late = new NewTopic("u") { Assignment = [[_first.Value, _second.Value]] };
        _bench.Do(() => _ = _bench.Admin.CreateTopics([late], 5_000));
        _bench.Until(() => _bench.Node(_second).Partitions.Find("u", 0) is not null);
        Assert.Null(_bench.Node(_first).Partitions.Find("u", 0));
        _bench.Until(() => _bench.Node(_first).Partitions.Find("u", 0) is { IsLeader: true });
        var began = _bench.World.Now;

        _bench.SendAll(new TopicPartition("u", 0), 1);

        Assert.InRange(_bench.World.Now.MsSince(began), 0, 2_000);
    }

    private Partition Copy(NodeId id) => _bench.Node(id).Partitions.Find("t", 0)!;

    /// <summary>Writes a batch for each record, and gives a connected follower time to copy it.</summary>
    private void Write(int count)
    {
        foreach (var _ in Enumerable.Range(0, count))
        {
            _bench.SendAll(One, 1, isSafe: false);
        }
        _bench.World.RunForMs(100);
    }

    private void AddReplica()
    {
        Assert.Equal(ErrorCode.None, _bench.Reassign("t", _first.Value, _second.Value, _added.Value));
        _bench.Until(() => Image.Isr.Count == 3);
    }

    private void FailOver(NodeId from, NodeId to)
    {
        _bench.Crash(from, CrashKind.Process);
        _bench.Until(() => Image.Leader == to);
    }

    private void Return(NodeId id)
    {
        _bench.World.Restart(id);
        _bench.Until(() => _bench.IsBooted(id));
        _bench.World.RunForMs(2_000);
        _bench.Until(() => Image.Isr.Count == 2);
    }
}
