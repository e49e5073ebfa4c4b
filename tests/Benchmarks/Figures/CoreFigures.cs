using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Net;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures how the <see cref="ReplicatedLoad"/> spreads over the threads of three nodes. Two cores cannot
/// show a speed-up, but the main shard's share of the processor time bounds it.
/// </summary>
internal sealed class CoreFigures(MeasuredCluster cluster, bool hasTls, FigureSheet sheet)
{
    private const int NodeCount = 3;
    private const int SettleMs = 1_000;
    private const int TurnMs = 3_000;
    private const int WarmingTurnsMax = 20;
    private const double CompilerShareMax = 0.03;

    private int _topicCount;

    public static async Task Run(IReadOnlyList<Product> products, FigureSheet sheet)
    {
        foreach (var hasTls in new[] { false, true })
        {
            var all = products.Select(it => it
                .With("num.network.shards=3", "log.segment.delete.delay.ms=0")
                .With(hasTls ? SecureListener.BetweenBrokers : []));
            await MeasuredCluster.Of(all, NodeCount, clusters => Compare(clusters, hasTls, sheet), hasTls);
        }
    }

    private static async Task Compare(MeasuredCluster[] clusters, bool hasTls, FigureSheet sheet)
    {
        var all = Array.ConvertAll(clusters, it => new CoreFigures(it, hasTls, sheet));
        foreach (var one in all)
        {
            await one.Warm();
        }
        foreach (var one in Turns.Of(all, Turns.Few))
        {
            one.Report(await one.Take());
        }
    }

    private async Task Warm()
    {
        for (var turn = 0; turn < WarmingTurnsMax; turn++)
        {
            var taken = await Take();
            if (taken.UsOf(ThreadTimes.IsCompiler) < CompilerShareMax * taken.UsOf(static _ => true))
            {
                return;
            }
        }
        throw new InvalidOperationException($"the nodes of {cluster.Name} keep compiling");
    }

    private void Report(Turn turn)
    {
        var row = hasTls ? "Replicated load with TLS" : "Replicated load";
        var allUs = turn.UsOf(static it => !ThreadTimes.IsCompiler(it));
        var mainUs = turn.UsOf(static it => it.StartsWith("shard ") && it.EndsWith(".0"));
        var networkUs = turn.UsOf(static it => it.StartsWith("shard ")) - mainUs;
        sheet.Add($"{row}, written", cluster.Name, turn.MB / turn.Took.TotalSeconds, "MB/s");
        sheet.Add($"{row}, all threads for a MB", cluster.Name, allUs / 1_000 / turn.MB, "ms");
        sheet.Add($"{row}, main shards for a MB", cluster.Name, mainUs / 1_000 / turn.MB, "ms");
        sheet.Add($"{row}, share of the main shards", cluster.Name, 100 * mainUs / allUs, "%");
        sheet.Add($"{row}, share of the network shards", cluster.Name, 100 * networkUs / allUs, "%");
    }

    private async Task<Turn> Take()
    {
        var topic = $"replicated-{_topicCount++}";
        await cluster.Create(new NewTopic(topic, ReplicatedLoad.PartitionCount, NodeCount));
        using var login = hasTls ? new ClientSecurity(cluster.Secure.ClientSettings) : null;
        var options = login is null ? new ConnectionOptions() : new() { Security = login.Connections };
        var load = new ReplicatedLoad(cluster.Shard, options, topic);
        await cluster.Clients.Do(() => load.Start(hasTls ? cluster.SecureAddress : cluster.AddressOf(1)));
        await Task.Delay(SettleMs);

        var (times, bytes, watch) =
            (ThreadTimes.Read(cluster.Nodes), load.WrittenBytes, Stopwatch.StartNew());
        await Task.Delay(TurnMs);
        var turn = new Turn(
            ThreadTimes.Since(times, cluster.Nodes), (load.WrittenBytes - bytes) / 1e6, watch.Elapsed);
        Invariant.Assert(load.ReadBytes > 0.8 * load.WrittenBytes);

        await cluster.Clients.Do(async () =>
        {
            load.Stop();
            Invariant.Assert((await new Admin(cluster.Client).DeleteTopics([topic], TurnMs * 10)).IsOk);
        });
        return turn;
    }

    private sealed record Turn(List<(string Name, double Us)> Threads, double MB, TimeSpan Took)
    {
        public double UsOf(Predicate<string> isCounted) =>
            Threads.Where(it => isCounted(it.Name)).Sum(static it => it.Us);
    }
}
