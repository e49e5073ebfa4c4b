using System;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Tests.Benchmarks;

/// <summary>Some work for one cluster, which takes turns with other work.</summary>
/// <param name="Row">The row of its figure.</param>
/// <param name="Cluster">The cluster whose processor time is measured.</param>
/// <param name="Turn">Works for a short time, and returns the number of requests or records.</param>
internal sealed record Load(string Row, MeasuredCluster Cluster, Func<Task<long>> Turn)
{
    public const int TurnMs = 700;

    public (string Name, double Us) Unit { get; init; } = ("µs", 1);

    /// <summary>Runs after each turn that counts.</summary>
    public Action? OnMeasured { get; init; }

    /// <summary>Returns a load in which each client sends one request after another.</summary>
    public static Load Of(string name, MeasuredCluster cluster, params Func<EngineTask>[] clients)
    {
        return new($"Processor time for {name}", cluster, async () =>
            (await Task.WhenAll(clients.Select(it => cluster.Clients.Run(() => Repeat(it))))).Sum());

        async EngineTask<long> Repeat(Func<EngineTask> request)
        {
            var (count, end) = (0L, cluster.Shard.Now.PlusMs(TurnMs));
            for (; cluster.Shard.Now < end; count++)
            {
                await request();
            }
            return count;
        }
    }

    /// <summary>Takes a turn, and returns the processor time for each request or record.</summary>
    public async Task<double> MeasureUs()
    {
        var beforeUs = Cluster.ProcessorUs;
        var count = await Turn();
        Invariant.Assert(count > 0);
        return (Cluster.ProcessorUs - beforeUs) / count;
    }
}
