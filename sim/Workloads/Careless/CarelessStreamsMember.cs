using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A streams member that restarts often, changes its topology and its group's settings, and sends invalid
/// heartbeats. Now and then it uses the group id with another protocol.
/// </summary>
internal sealed class CarelessStreamsMember(CarelessClient client, StreamsMemberPlan plan)
{
    private readonly Admin _admin = new(client.Context.Cluster);

    public async EngineTask Run()
    {
        while (client.IsWorkTime)
        {
            await (!client.Slips() ? Live(await PickTopology())
                : client.Random.Chance(2, 3) ? new CarelessClassicMember(client, null, [plan.Topic]).Live()
                : new CarelessConsumerMember(client, null, [plan.Topic]).Live());
            await (client.Random.Chance(1, 3) ? Configure() : client.Pause());
            await client.Context.Shard.Delay(1 + client.BreakLeftMs);
        }
    }

    /// <summary>Mostly takes the topology that the group has, because it accepts no other.</summary>
    private async EngineTask<SampleTopology> PickTopology()
    {
        var any = (TopologyShape)client.Random.Below((int)TopologyShape.Uncreatable + 1);
        var group = await StreamThread.Describe(client);
        return group?.Topology?.Subtopologies is [var first, ..] && !client.Slips()
            ? SampleTopology.Of(plan.Group, first.SubtopologyId)
            : new SampleTopology(plan.Group, client.OneOf(TopologyShape.Table, any, any));
    }

    private async EngineTask Live(SampleTopology topology)
    {
        var thread = new StreamThread(client, plan.Process, topology)
        {
            RebalanceTimeoutMs = 2 * client.RebalanceTimeoutMs(),
            RevokesOneIn = client.OneOf(1, 1, 1, 2, 1_000),
            InstanceId = plan.Version > 0 ? client.OneOf(null, "instance", plan.Process, plan.Process) : null,
        };
        var failedJoins = 0;
        while (failedJoins < 3 && client.Stays())
        {
            var request = thread.Next();
            request.TaskOffsets = plan.Version > 0 && request.MemberEpoch == 0 ? StoredState(topology) : null;
            var told = await thread.Ask(new StreamsSlips(client, topology).Spoil(request));
            if (thread.Self.Epoch > 0)
            {
                client.Offsets.Work(thread.Self, InputsOf(thread.Owned, topology), oldestVersion: 9);
            }
            thread.Take(told);
            failedJoins += thread.Self.Epoch == 0 ? 1 : 0;
            if (StreamThread.Has(told, StreamsStatus.IncorrectlyPartitionedTopics)
                || client.Slips(rarity: 20))
            {
                await Delete(client.OneOf(topology.Repartition, topology.Other));
            }
            await client.Pause();
        }
        if (client.Random.Chance(7, 8))
        {
            var leave = thread.Minimal(thread.InstanceId is null ? -1 : client.OneOf(-1, -2, -2, -2));
            leave.ShutdownApplication = client.Slips();
            await thread.Ask(leave);
            var reset = new OffsetDeleteRequest
            {
                GroupId = plan.Group,
                Topics = [new() { Name = topology.Source, Partitions = [new()] }],
            };
            await client.Groups.Ask<OffsetDeleteResponse>(reset, version: 0);
        }
    }

    /// <summary>The disk has the state of one task of each subtopology, which may no longer exist.</summary>
    private List<StreamsGroupHeartbeatRequestTaskOffset> StoredState(SampleTopology topology) =>
    [
        .. topology.Subtopologies().Select(it => new StreamsGroupHeartbeatRequestTaskOffset
        {
            SubtopologyId = it.SubtopologyId,
            Partition = client.Random.Below(4),
            Offset = client.Random.Below(100),
        }),
    ];

    private async EngineTask Delete(string name)
    {
        if (client.Topics.Image.Topic(name) is { } topic)
        {
            await _admin.DeleteTopic(topic.Id, StreamThread.TimeoutMs);
        }
    }

    private async EngineTask Configure()
    {
        var (name, least, most) = client.OneOf(
            ("session.timeout.ms", CarelessPlan.SessionMsMin, 1_200), ("heartbeat.interval.ms", 100, 300),
            ("assignment.interval.ms", 0, 400), ("initial.rebalance.delay.ms", 0, 400),
            ("num.standby.replicas", 0, 2), ("num.standby.replicas", 1, 3));
        var change = new AlterConfigOp($"streams.{name}", $"{client.Random.Between(least, most)}");
        if (plan.Version > 0 && client.Random.Chance(1, 4))
        {
            change = new("streams.rack.aware.assignment.tags", client.OneOf("zone", ""));
        }
        await _admin.AlterConfigs(ConfigResourceKind.Group, plan.Group, [change], StreamThread.TimeoutMs);
    }

    private static List<TopicPartition> InputsOf(List<StreamsTask> tasks, SampleTopology topology) =>
    [
        .. from part in topology.Subtopologies()
           from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static it => it.Name))
           from task in tasks
           where task.Subtopology == part.SubtopologyId
           select new TopicPartition(topic, task.Partition),
    ];
}
