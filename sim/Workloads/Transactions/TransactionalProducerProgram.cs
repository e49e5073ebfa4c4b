using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A workload that commits and aborts transactions over random partitions. After the plan's duration it must
/// commit one more transaction.
/// </summary>
internal sealed class TransactionalProducerProgram(ClientContext client, TransactionalProducerPlan plan)
{
    private readonly TransactionWriter _writer = new(client, plan);
    private readonly Prng _random = client.Shard.Random("workload");
    private readonly List<ExpectedTopic> _topics = [.. plan.Written.Select(client.Expected.Topic)];

    public async EngineTask Run()
    {
        foreach (var topic in _topics)
        {
            await client.Topics.Create(topic.Plan);
        }
        while (client.Expected.IsWorkTime)
        {
            await Transact();
            if (_random.Chance(1, 2))    // otherwise the next transaction races with the markers
            {
                await _writer.Pause(mayStall: false);
            }
        }
        while (!await Transact())
        {
        }
        client.Expected.Done.Add(client.Node.Value);
    }

    private async EngineTask<bool> Transact()
    {
        await _writer.Begin();
        for (var left = _random.Between(1, plan.RecordsMax); left > 0; left--)
        {
            _writer.Send(_topics[_random.Below(_topics.Count)]);
            if (_random.Chance(1, 3))
            {
                await _writer.Pause(mayStall: false);
            }
        }
        await _writer.Pause(mayStall: true);
        if (_random.Chance(1, 4))    // after a stall, this record follows the abort marker
        {
            _writer.Send(_topics[_random.Below(_topics.Count)]);
        }
        return await _writer.End();
    }
}
