using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A streams member that keeps the protocol. It ends only when its group is stable and it runs the tasks that
/// the coordinator describes.
/// </summary>
internal sealed class OrderlyStreamsMember(CarelessClient client, StreamsMemberPlan plan)
{
    private readonly SampleTopology _topology = new(plan.Group, TopologyShape.Count);

    public async EngineTask Run()
    {
        var thread = NewThread();
        while (client.IsWorkTime || !await HasSettled(thread))
        {
            if (client.IsWorkTime && client.Random.Chance(1, 30))
            {
                await thread.Ask(thread.Minimal(epoch: -1));
                thread = NewThread();
            }
            thread.Take(await thread.Ask(thread.Next()));
            await client.Pause();
        }
        await thread.Ask(thread.Minimal(epoch: -1));
    }

    private StreamThread NewThread() =>
        new(client, plan.Process, _topology) { RebalanceTimeoutMs = 10_000, RevokesOneIn = 2 };

    private async EngineTask<bool> HasSettled(StreamThread thread)
    {
        var group = await StreamThread.Describe(client);
        if (client.Context.Expected.IsDamaged || group?.ErrorCode == ErrorCode.UnsupportedVersion)
        {
            return true;
        }
        if (group?.GroupState != "Stable"
            || group.Members.Find(it => it.MemberId == thread.Self.Id) is not { } self
            || !StreamsReplies.TasksOf(self.Assignment).SequenceEqual(thread.Owned))
        {
            return false;
        }
        client.Context.Shard.Trace.Mark("client.streams-group-settled");
        CheckTopic(_topology.Repartition);
        CheckTopic(_topology.Other);
        return true;
    }

    private void CheckTopic(string name)
    {
        var image = client.Topics.Image;
        var configs = image.Configs(new ConfigResource(ConfigResourceType.Topic, name));
        if (image.Topic(name)?.Partitions is not { Count: SampleTopology.SourcePartitions } partitions
            || partitions[0].Replicas.Count != 1
            || !configs.Contains(new("retention.ms", "-1")))
        {
            client.Context.Check(new BrokenPromise(
                StreamsPromises.Topics, $"{name} lacks the partitions, replicas or configs of the topology"));
        }
    }
}
