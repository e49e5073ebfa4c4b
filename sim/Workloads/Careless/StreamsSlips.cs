using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Coordinators;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;
using Subtopology = Testbed.Wire.Messages.StreamsGroupHeartbeatRequestSubtopology;

namespace Testbed.Sim.Workloads;

/// <summary>Makes the heartbeats of a careless streams member unusual or invalid.</summary>
internal sealed class StreamsSlips(CarelessClient client, SampleTopology sample)
{
    public StreamsGroupHeartbeatRequest Spoil(StreamsGroupHeartbeatRequest request)
    {
        if (request.Topology is { } topology && client.Random.Chance(1, 4))
        {
            client.OneOf<Action>(() => Vary(topology), () => AddFlaw(topology), () => Break(request))();
        }
        else if (client.Slips())
        {
            client.OneOf<Action<StreamsGroupHeartbeatRequest>>(Vary, Break)(request);
        }
        return request;
    }

    private void Vary(StreamsGroupHeartbeatRequest request) => client.OneOf<Action>(
        () => request.RackId = client.OneOf("east", "west"),
        () => request.ClientTags = [new() { Key = "zone", Value = client.OneOf("a", "b") }],
        () => request.UserEndpoint = new() { Host = "other", Port = client.OneOf<ushort>(80, 81) },
        () => request.ProcessId = "moved",
        () => request.RebalanceTimeoutMs = client.OneOf(0, client.RebalanceTimeoutMs()),
        () => request.ShutdownApplication = true,
        () => request.EndpointInformationEpoch = -1,
        () => (request.ActiveTasks, request.StandbyTasks, request.WarmupTasks) = (
            [StreamThread.TaskIds(sample.IdOf(client.Random.Below(3)), [client.Random.Below(5) - 1])], [],
            []))();

    private void Break(StreamsGroupHeartbeatRequest request) => client.OneOf<Action>(
        () => request.MemberEpoch += client.OneOf(-1, 1),
        () => request.MemberEpoch = client.OneOf(-2, 0),
        () => request.MemberId = client.OneOf("", " "),
        () => request.RackId = "",
        () => request.InstanceId = "instance",
        () => request.RebalanceTimeoutMs = -1,
        () => request.Topology = null,
        () => request.TaskOffsets = [],
        () => request.TaskEndOffsets = [],
        () => request.ActiveTasks = client.Random.Chance(1, 2) ? null : [StreamThread.TaskIds("x", [0])],
        () => request.StandbyTasks = client.Random.Chance(1, 2) ? null : [StreamThread.TaskIds("x", [0])],
        () => request.WarmupTasks = client.Random.Chance(1, 2) ? null : [StreamThread.TaskIds("x", [0])])();

    /// <summary>These changes leave the partition counts as they are.</summary>
    private void Vary(StreamsGroupHeartbeatRequestTopology topology)
    {
        var part = client.OneOf<Subtopology>(topology.Subtopologies);
        client.OneOf<Action>(
            () => topology.Epoch = client.OneOf(-1, 0, 0, 2),
            topology.Subtopologies.Reverse,
            part.SourceTopics.Reverse,
            () => part.RepartitionSinkTopics.Add("unread"),
            () => part.CopartitionGroups.Add(new()),
            () => part.CopartitionGroups.ForEach(static it => it.SourceTopics.Reverse()),
            () => part.StateChangelogTopics.ForEach(static it => it.TopicConfigs[0].Value = "86400000"),
            () => part.RepartitionSourceTopics.ForEach(static it => it.ReplicationFactor = -1),
            () => part.SourceTopicRegex.Add(".*"))();
    }

    private void AddFlaw(StreamsGroupHeartbeatRequestTopology topology)
    {
        var part =
            new Subtopology { SubtopologyId = SampleTopology.FlawedId, SourceTopics = [sample.Source] };
        topology.Subtopologies.Add(part);
        client.OneOf<Action>(
            part.SourceTopics.Clear,
            () => part.SourceTopics.Add(client.OneOf("a b", GroupCoordinator.Topic)),
            () => part.SubtopologyId = part.SubtopologyId.PadRight(Limits.TopicNameMaxLength + 1),
            () => topology.Subtopologies.AddRange(
                Enumerable.Repeat(part, client.OneOf(1, 1, Limits.Subtopologies))),
            () => part.StateChangelogTopics.Add(new() { Name = "counted", Partitions = 1 }),
            () => part.RepartitionSourceTopics.Add(new() { Name = "unwritten" }),
            () => (part.RepartitionSinkTopics, part.RepartitionSourceTopics) =
                (["negative"], [new() { Name = "negative", Partitions = -1 }]),
            () => part.CopartitionGroups.Add(new() { SourceTopics = [client.OneOf<short>(-1, 1)] }),
            () => part.CopartitionGroups.Add(new() { RepartitionSourceTopics = [0] }))();
    }
}
