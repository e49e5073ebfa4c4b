using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// The send loop of all producer workloads. It sends at random intervals, with occasional bursts that put
/// several batches in flight. Finally it waits for the result of every record.
/// </summary>
internal sealed class ProducerLoop(ClientContext client, Producer producer, ProducerPlan plan, Prng random)
{
    private const long FlushMs = 60_000;
    private const int BurstOneIn = 20;

    /// <summary>
    /// Sends until the plan's duration is over, but at most <paramref name="countMax"/> records.
    /// </summary>
    public async EngineTask Run(Action send, long countMax = long.MaxValue)
    {
        var inRow = 0;
        for (var count = 0L; count < countMax && client.Expected.IsWorkTime; count++)
        {
            if (producer.HasRoom)
            {
                send();
            }
            inRow = inRow > 0 ? inRow - 1 : BeginsBurst() ? plan.BurstRecords : 0;
            await client.Shard.Delay(inRow > 0 ? 1 : random.Between(1, plan.PauseMsMax));
        }
        while (!await producer.Flush(client.Shard.Now.PlusMs(FlushMs)))
        {
        }
    }

    private bool BeginsBurst() => plan.BurstRecords > 0 && random.Chance(1, BurstOneIn);
}
