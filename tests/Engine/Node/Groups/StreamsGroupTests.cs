using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Sim.Oracles;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node.Groups;

/// <summary>The records and limits of streams groups, which neither scenarios nor sweeps show.</summary>
public sealed class StreamsGroupTests
{
    private const string Id = GroupBench.Id;

    private readonly GroupBench _bench = new();

    private StreamsMembers Members => (StreamsMembers)_bench.Groups.Find(Id)!.Members;

    /// <summary>The expected values are from a log of Kafka 4.3.1.</summary>
    [Fact]
    public void A_join_writes_the_records_that_Kafka_writes()
    {
        Settle(partitions: 1, "a");

        Assert.Equal(
            [19, 23, 17, 22, 21, 20, 22], _bench.Records.Select(static it => (int)it.Key.RecordType));
        var metadata = (StreamsGroupMetadataValue)_bench.Records[2].Value!;
        var config = metadata.LastAssignmentConfigs!.Single();
        Assert.Equal(
            (2, 0, "num.standby.replicas", "0"),
            (metadata.Epoch, metadata.ValidatedTopologyEpoch, config.Key, config.Value));
        var current = (StreamsGroupCurrentMemberAssignmentValue)_bench.Records[^1].Value!;
        Assert.Equal((2, 1, 1), (current.MemberEpoch, current.PreviousMemberEpoch, (int)current.State));
        Assert.Equal([2], current.ActiveTasks.Single().AssignmentEpochs);
    }

    [Fact]
    public void Tombstones_have_the_order_that_Kafka_can_load_and_free_the_id()
    {
        Settle(partitions: 1, "a");
        _bench.PassMs(45_000);

        _bench.Groups.Expire();

        Assert.Equal(
            [22, 21, 19, 20, 23, 17],
            _bench.Records.Where(static it => it.Value is null).Select(static it => (int)it.Key.RecordType));
        Assert.Empty(GroupLog.Replay(_bench, isCompacted: true).All);
    }

    [Fact]
    public void A_compacted_log_gives_the_same_group_although_its_offsets_come_first()
    {
        _bench.CommitOffset(null, 5);
        Settle(partitions: 4, "a", "b");
        Settle(partitions: 5, "c");

        var loaded = GroupLog.Replay(_bench, isCompacted: true).Find(Id)!;

        Assert.Equal(1, loaded.Offsets.Count);
        Assert.Equal(
            StreamsSnapshot.Of(Members.Group)!.Text,
            StreamsSnapshot.Of(((StreamsMembers)loaded.Members).Group)!.Text);
    }

    [Fact]
    public void The_largest_group_is_even_and_one_more_task_stops_it()
    {
        Settle(Limits.StreamsTasks, [.. Enumerable.Range(0, 100).Select(static it => $"m{it}")]);
        Assert.All(Members.Group.Members, it => Assert.Equal(500, Members.Group.TargetOf(it.Id).Count));

        _bench.Topics.Put("t", Limits.StreamsTasks + 1);

        Assert.Contains("more than 50000 tasks", Join("m0").Status![^1].StatusDetail);
        Assert.Equal("NotReady", Members.StateName);
    }

    [Fact]
    public void An_invalid_topology_that_Kafka_has_stored_is_reported()
    {
        Settle(partitions: 1, "a");
        var stored =
            new StreamsGroupTopologyValue { Epoch = 1, Subtopologies = [new() { SubtopologyId = "0" }] };

        _bench.Groups.Replay.Add(new StreamsGroupTopologyKey { GroupId = Id }, stored);

        Assert.Equal("subtopology '0' reads no topic", Join("a").Status![^1].StatusDetail);
    }

    [Fact]
    public void The_threads_of_an_instance_have_one_entry_for_their_endpoint()
    {
        Settle(partitions: 4, "a", "b");
        Join("a", host: "h");

        var entry = Assert.Single(Join("b", host: "h").PartitionsByUserEndpoint!);

        Assert.Equal([0, 1, 2, 3], entry.ActivePartitions.Single().Partitions);
    }

    /// <summary>Kafka cannot load a log that has records of two types for one group.</summary>
    [Fact]
    public void The_record_of_a_classic_join_that_never_ended_gets_a_tombstone()
    {
        Settle(partitions: 1, "a");
        _bench.PassMs(45_000);
        _bench.Groups.Classic.Join(Id, GroupBench.Wish("", null, "t"), static _ => { });
        _bench.PassMs(45_000);

        Join("b");

        var classic = _bench.Records.Where(static it => it.Key is GroupMetadataKey);
        Assert.Equal([false, true], classic.Select(static it => it.Value is null));
    }

    [Fact]
    public void A_task_goes_to_the_process_that_reports_the_most_of_its_state()
    {
        _bench.Topics.Put("t", 2);
        foreach (var (member, partition) in new[] { ("a", 1), ("b", 0) })
        {
            var request = JoinOf(member, host: null);
            request.TaskOffsets =
            [
                new() { SubtopologyId = "0", Partition = partition, Offset = 9 },
                new() { SubtopologyId = "0", Partition = 1 - partition, Offset = 2 },
            ];
            Send(request, version: 1);
        }
        _bench.PassMs(3_000);

        Assert.Equal([1], Join("a").ActiveTasks!.Single().Partitions);
    }

    [Fact]
    public void A_static_member_returns_to_its_tasks_without_a_new_epoch()
    {
        _bench.Topics.Put("t", 2);
        Static("a", epoch: 0);
        _bench.PassMs(3_000);
        var epoch = Static("a", epoch: 0).MemberEpoch;
        Assert.Equal(ErrorCode.UnreleasedInstanceId, Static("b", epoch: 0).ErrorCode);
        Assert.Equal(-2, Static("a", epoch: -2).MemberEpoch);

        var told = Static("b", epoch: 0);

        Assert.Equal([0, 1], told.ActiveTasks!.Single().Partitions);
        Assert.Equal((epoch, epoch), (told.MemberEpoch, Members.Group.Epoch));
        Assert.Equal(ErrorCode.FencedInstanceId, Static("a", epoch).ErrorCode);
        Assert.Equal(7, Assert.Single(Members.OffsetsOf("b").Restored).Offset);
        Assert.Empty(Members.OffsetsOf("a").Restored);
    }

    private StreamsGroupHeartbeatResponse Static(string member, int epoch)
    {
        var request = JoinOf(member, host: null);
        (request.InstanceId, request.ProcessId, request.MemberEpoch) = ("instance", "process", epoch);
        request.TaskOffsets =
            [new() { SubtopologyId = "0", Offset = 7 }, new() { SubtopologyId = "unknown" }];
        return Send(request, version: 1);
    }

    private void Settle(int partitions, params string[] members)
    {
        _bench.Topics.Put("t", partitions);
        Assert.All(members, it => Assert.Equal(ErrorCode.None, Join(it).ErrorCode));
        _bench.PassMs(3_000);
        Assert.All(members, it => Assert.Empty(Join(it).Status!));
    }

    private StreamsGroupHeartbeatResponse Join(string member, string? host = null) =>
        Send(JoinOf(member, host), version: 0);

    private static StreamsGroupHeartbeatRequest JoinOf(string member, string? host) => new()
    {
        GroupId = Id,
        MemberId = member,
        ProcessId = member,
        UserEndpoint = host is null ? null : new() { Host = host, Port = 80 },
        Topology = new() { Subtopologies = [new() { SubtopologyId = "0", SourceTopics = ["t"] }] },
    };

    private StreamsGroupHeartbeatResponse Send(StreamsGroupHeartbeatRequest request, short version)
    {
        var heard = new Heard<StreamsGroupHeartbeatResponse>();
        _bench.Groups.Streams.Heartbeat(new(request, "c", "/h") { Version = version }, heard.Hear);
        return heard.Answer!;
    }
}
