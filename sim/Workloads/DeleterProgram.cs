using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A workload that sends DeleteRecords for random partitions and offsets. As soon as a request is sent, the
/// checks allow the records below its offset to be missing.
/// </summary>
internal sealed class DeleterProgram(ClientContext client, ExpectedTopic topic, DeleterPlan plan)
{
    private const long TimeoutMs = 5_000;

    private readonly Admin _admin = new(client.Cluster);

    public async EngineTask Run()
    {
        var random = client.Shard.Random("workload");
        while (client.Expected.IsWorkTime)
        {
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
            await Delete(random.Below(topic.Plan.Partitions), random);
        }
    }

    private async EngineTask Delete(int index, Prng random)
    {
        var partition = topic.Partition(index);
        var end = await _admin.ListOffset(
            partition, OffsetFinder.Latest, IsolationLevel.ReadUncommitted, TimeoutMs);
        if (end.Error != ErrorCode.None)
        {
            return;
        }
        client.Expected.Inside?.OnEndTold(client.LeaderOf(partition), partition, end.Offset);
        var before = random.Between(long.Min(topic.Plan.FirstOffset, end.Offset.Value), end.Offset.Value);
        topic.Histories[index].OnDeletedBelow(before);
        client.Expected.Oracles.Audit?.Starts.Allow(partition, new Offset(before));
        var deleted = await _admin.DeleteRecords(partition, before, TimeoutMs);
        if (deleted.Error != ErrorCode.None)
        {
            return;
        }
        if (deleted.Begin.Value < before)
        {
            var words = $"{partition} begins at {deleted.Begin} after all below {before} was deleted";
            client.Check(new("R2", words));
        }
        topic.OnDeleted(index, deleted.Begin);
        client.Expected.Inside?.OnDeleted(client.LeaderOf(partition), partition, deleted.Begin);
    }
}
