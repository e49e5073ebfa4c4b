using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// One life of a member of a streams group. It sends only changed fields, as Kafka Streams does.
/// </summary>
internal sealed class StreamThread(CarelessClient client, string process, SampleTopology topology)
{
    public const long TimeoutMs = 2_000;

    private List<StreamsTask> _assigned = [];
    private int _endpointsEpoch;
    private bool _sendsAll;

    public CarelessIdentity Self { get; private set; } = new($"thread-{client.Random.Next():x}", null, 0);

    public List<StreamsTask> Owned { get; private set; } = [];

    public string? InstanceId { get; init; }

    public required int RebalanceTimeoutMs { get; init; }

    /// <summary>Before each heartbeat, the thread closes a revoked task with a chance of 1 in N.</summary>
    public required int RevokesOneIn { get; init; }

    public static async EngineTask<StreamsGroupDescribeResponseDescribedGroup?> Describe(
        CarelessClient client)
    {
        var request = new StreamsGroupDescribeRequest
        {
            GroupIds = client.Offsets.GroupIds(),
            IncludeAuthorizedOperations = client.Random.Chance(1, 2),
        };
        var told = await client.Groups.Ask<StreamsGroupDescribeResponse>(
            request, VersionOf(client), static it => it.Groups[^1].ErrorCode);
        return told?.Groups[^1];
    }

    public StreamsGroupHeartbeatRequest Next()
    {
        var (request, before) = (Minimal(Self.Epoch), Owned);
        Owned = [.. _assigned.Union(Owned.Where(_ => !client.Random.Chance(1, RevokesOneIn))).Order()];
        if (Self.Epoch == 0)
        {
            request.Topology = new() { Epoch = 1, Subtopologies = topology.Subtopologies() };
            request.RebalanceTimeoutMs = RebalanceTimeoutMs;
            request.ProcessId = process;
            request.UserEndpoint = client.Plan.Id % 3 == 0 ? null : new() { Host = process, Port = 80 };
        }
        if (Self.Epoch == 0 || _sendsAll || !Owned.SequenceEqual(before))
        {
            request.ActiveTasks = StreamsTask.Lists(Owned, isStandby: false, TaskIds);
            request.StandbyTasks = StreamsTask.Lists(Owned, isStandby: true, TaskIds);
            request.WarmupTasks = [];
        }
        return request;
    }

    public StreamsGroupHeartbeatRequest Minimal(int epoch) => new()
    {
        GroupId = topology.Group,
        MemberId = Self.Id,
        MemberEpoch = epoch,
        InstanceId = InstanceId,
        EndpointInformationEpoch = _endpointsEpoch,
    };

    /// <summary>Also creates the source topic when the coordinator reports a missing one.</summary>
    public async EngineTask<StreamsGroupHeartbeatResponse?> Ask(StreamsGroupHeartbeatRequest request)
    {
        var told = await client.Groups.Ask<StreamsGroupHeartbeatResponse>(
            request, VersionOf(client), static it => it.ErrorCode);
        if (Has(told, StreamsStatus.MissingSourceTopics)
            && client.Topics.Image.Topic(topology.Source) is null)
        {
            var topic = new NewTopic(topology.Source, SampleTopology.SourcePartitions, 1);
            await new Admin(client.Context.Cluster).CreateTopics([topic], TimeoutMs);
        }
        return told;
    }

    /// <summary>
    /// Applies a response. The network loses some, also those with new tasks or a new epoch.
    /// </summary>
    public void Take(StreamsGroupHeartbeatResponse? told)
    {
        _sendsAll = told?.ErrorCode != ErrorCode.None || (client.IsWorkTime && client.Random.Chance(1, 8));
        if (!_sendsAll && told!.MemberEpoch > 0)
        {
            (Self, _endpointsEpoch) = (Self with { Epoch = told.MemberEpoch }, told.EndpointInformationEpoch);
            _assigned = StreamsReplies.TasksOf(told) ?? _assigned;
        }
        else if (told?.ErrorCode
            is ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch or ErrorCode.GroupIdNotFound)
        {
            (Self, Owned, _assigned) = (Self with { Epoch = 0 }, [], []);
        }
    }

    public static bool Has(StreamsGroupHeartbeatResponse? told, StreamsStatus status) =>
        told?.Status?.Exists(it => it.StatusCode == (sbyte)status) == true;

    public static StreamsGroupHeartbeatRequestTaskIds TaskIds(string id, List<int> partitions) =>
        new() { SubtopologyId = id, Partitions = partitions };

    private static short VersionOf(CarelessClient client) => (client.Plan as StreamsMemberPlan)?.Version ?? 0;
}
