using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Sim;
using Testbed.Sim.Oracles;
using Testbed.Tests.Engine.Node;
using Testbed.Tests.Sim.Clusters;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Sim.Groups;

/// <summary>A cluster with a group of two members that read topic t, watched by its oracle.</summary>
internal sealed class WatchedGroups : IOracle
{
    public const string Group = "g";

    private const int BrokerPort = 9092;

    private readonly GroupOracle _oracle;

    public WatchedGroups(int nodes, ulong seed = 5)
    {
        Bench = new ClusterBench(seed, nodes);
        var replicas = new ReplicaLogs();
        _oracle = new GroupOracle(replicas, () => Metadata);
        foreach (var oracle in new IOracle[] { replicas, _oracle, this })
        {
            Bench.World.Trace.AddOracle(oracle);
        }
        Bench.Run(() => Bench.Admin.CreateTopics([new NewTopic("t", 2, (short)nodes)], 5_000));
        var find = new FindCoordinatorRequest { Key = Group };
        Bench.Until(() => Bench.Ask<FindCoordinatorResponse>(Bench.Running, BrokerPort, find, 3)!
            .ErrorCode == ErrorCode.None);
    }

    public ClusterBench Bench { get; }

    /// <summary>Where the group is.</summary>
    public TopicPartition Place { get; } =
        new(GroupCoordinator.Topic, GroupCoordinator.PartitionOf(Group, 50));

    /// <summary>The groups of that partition, as their newest coordinator has them.</summary>
    public GroupTable Table { get; private set; } = null!;

    /// <summary>The node that loaded the group most recently.</summary>
    public NodeId Loader { get; private set; } = NodeId.None;

    /// <summary>As the log has the newest generation.</summary>
    public GroupMetadataValue Assigned { get; private set; } = null!;

    public IReadOnlyList<RawMember> Members { get; } = [new RawMember(Group), new RawMember(Group)];

    public MetadataImage Metadata => Bench.Node(Bench.Running).Metadata.Image;

    public IEnumerable<NodeId> Replicas =>
        Metadata.Topic(Place.Topic)!.Partitions[Place.Partition].Replicas.Select(static id => new NodeId(id));

    public NodeId Coordinator =>
        Metadata.Topic(Place.Topic)?.Partitions[Place.Partition].Leader ?? NodeId.None;

    /// <summary>The id of the broken promise, or null if there is none.</summary>
    public string? Broken => Bench.World.Violation?.Promise.Id;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is GroupsLoaded loaded && loaded.Partition == Place)
        {
            (Table, Loader) = (loaded.Groups, node);
        }
        else if (happened is GroupRecordsWritten { Records: [{ Value: GroupMetadataValue assigned }] })
        {
            Assigned = assigned;
        }
    }

    /// <summary>The coordinator tells something, true or not.</summary>
    public void Emit<T>(in T happened)
        where T : struct, ITraceEvent => Bench.World.Node(Coordinator).Shard!.Trace.Emit(happened);

    /// <summary>All members rejoin and receive their assignments.</summary>
    public void Share()
    {
        _ = Fetch(0);    // there is a coordinator, and it has loaded the group
        Join();
        foreach (var member in Members)
        {
            member.Sync();
        }
        Bench.Until(() => Members.All(static member => member.Partition is not null));
    }

    /// <summary>All members rejoin and learn their generation.</summary>
    public void Join()
    {
        foreach (var member in Members)
        {
            member.Join(Connect());
        }
        Bench.Until(() => Members.Count(static member => member.HasJoined()) == Members.Count);
    }

    /// <summary>All members leave, and the group is empty.</summary>
    public void Leave()
    {
        var request = new LeaveGroupRequest
        {
            GroupId = Group,
            Members = [.. Members.Select(static one => new LeaveGroupRequestMemberIdentity
            {
                MemberId = one.Id,
            })],
        };
        var told = Bench.Ask<LeaveGroupResponse>(Coordinator, BrokerPort, request, 4)!;
        Bench.Until(() => Table.Find(Group)!.Members.IsEmpty);
        Xunit.Assert.Equal(ErrorCode.None, told.ErrorCode);
    }

    /// <summary>With the coordinator.</summary>
    public RawClient Connect() => Bench.Connect(Coordinator, BrokerPort);

    public ErrorCode Commit(RawMember member, long offset, int generation)
    {
        var part = new OffsetCommitRequestPartition
        {
            PartitionIndex = member.Partition!.Value,
            CommittedOffset = offset,
        };
        var request = new OffsetCommitRequest
        {
            GroupId = Group,
            MemberId = member.Id,
            GenerationIdOrMemberEpoch = generation,
            Topics = [new OffsetCommitRequestTopic { Name = "t", Partitions = [part] }],
        };
        return Bench.Ask<OffsetCommitResponse>(Coordinator, BrokerPort, request, 8)!
            .Topics[0].Partitions[0].ErrorCode;
    }

    /// <summary>Asks until it is told, and tells the oracle.</summary>
    public long Fetch(int partition)
    {
        var request = new OffsetFetchRequest
        {
            GroupId = Group,
            Topics = [new OffsetFetchRequestTopic { Name = "t", PartitionIndexes = [partition] }],
        };
        var told = new OffsetFetchResponse();
        var (asked, node) = (Bench.World.Now, Coordinator);
        Bench.Until(() =>
        {
            (asked, node) = (Bench.World.Now, Coordinator);
            told = Bench.Ask<OffsetFetchResponse>(node, BrokerPort, request, 5)!;
            return told.ErrorCode == ErrorCode.None;
        });
        var offset = told.Topics[0].Partitions[0].CommittedOffset;
        Tell(node, partition, offset, asked);
        return offset;
    }

    /// <summary>A client is told an offset, true or not.</summary>
    public void Tell(NodeId node, int partition, long offset, Instant asked) =>
        _oracle.OnOffsetTold(Bench.World, node, Group, new TopicPartition("t", partition), offset, asked);
}
