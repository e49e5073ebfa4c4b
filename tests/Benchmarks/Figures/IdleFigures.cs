using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;

namespace Testbed.Tests.Benchmarks;

/// <summary>Measures the start of a node, and the cost of idle partitions.</summary>
internal sealed class IdleFigures(IReadOnlyList<Product> products, FigureSheet sheet)
{
    private const int SettleMs = 20_000;
    private const int WatchMs = 15_000;

    public async Task Run()
    {
        foreach (var product in Turns.Of(products, Turns.Few))
        {
            await using var node = new MeasuredCluster(product, 1);
            sheet.Add("Start of a node", product.Name, (await node.Start()).TotalSeconds, "s");
        }
        await MeasuredCluster.Of(products, 3, async clusters =>
        {
            await Task.WhenAll(clusters.Select(static it => it.Create(new NewTopic("idle", 1_000, 3))));
            await Task.Delay(SettleMs);
            await Watch(clusters);
        });
    }

    /// <summary>Each node gives one sample.</summary>
    private async Task Watch(MeasuredCluster[] clusters)
    {
        var nodes = clusters
            .SelectMany(static it => it.Nodes, static (it, node) => (it.Name, node, node.TotalProcessorTime))
            .ToList();
        await Task.Delay(WatchMs);
        foreach (var (product, node, before) in nodes)
        {
            node.Refresh();
            var percent = (node.TotalProcessorTime - before).TotalMilliseconds * 100 / WatchMs;
            sheet.Add("Memory of a node with 1,000 idle partitions", product, node.WorkingSet64 / 1e6, "MB");
            sheet.Add("Load of that node, as a share of a core", product, percent, "%");
        }
    }
}
