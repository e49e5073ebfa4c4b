using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// Measures the rebalance time of a group: when all members join at once, when one more joins, and when one
/// leaves. With the default settings, most of that time is spent waiting for heartbeats.
/// </summary>
internal sealed class GroupFigures(MeasuredCluster node, GroupProtocol protocol, FigureSheet sheet)
{
    private const string Topic = "groups";
    private const int MemberCount = 100;
    private const int PartitionCount = 1_000;

    private readonly List<MeasuredMember> _members = [];

    private readonly GroupOptions _group =
        new() { GroupId = $"{Guid.NewGuid():N}", Protocol = protocol, OffsetReset = OffsetReset.Latest };

    public static Task Run(IEnumerable<Product> products, FigureSheet sheet) =>
        MeasuredCluster.Of(products, 1, async nodes =>
        {
            await Task.WhenAll(nodes.Select(static it => it.Create(new NewTopic(Topic, PartitionCount, 1))));
            foreach (var node in Turns.Of(nodes, Turns.Few))
            {
                foreach (var protocol in Enum.GetValues<GroupProtocol>())
                {
                    await node.Clients.Do(new GroupFigures(node, protocol, sheet).Measure);
                }
            }
        });

    private async EngineTask Measure()
    {
        Join(MemberCount - 1);
        await Settle("all join");
        Join(1);
        await Settle("one joins");
        var last = _members[^1];
        _members.Remove(last);
        _ = last.Leave();
        await Settle("one leaves");
        foreach (var leaving in _members.ConvertAll(static it => it.Leave()))
        {
            await leaving;
        }
    }

    private void Join(int count) => _members.AddRange(
        Enumerable.Range(0, count).Select(_ => new MeasuredMember(node.Connect(), _group, Topic)));

    /// <summary>Waits until all members have their share.</summary>
    private async EngineTask Settle(string change)
    {
        var began = node.Shard.Now;
        while (!IsShared())
        {
            await node.Shard.Delay(5);
            Invariant.Assert(node.Shard.Now.MsSince(began) < MeasuredCluster.PatienceMs);
        }
        sheet.Add($"{protocol} protocol, {change}", node.Name, node.Shard.Now.MsSince(began) / 1e3, "s");
    }

    /// <summary>Whether each partition has one owner and assignment sizes differ by at most one.</summary>
    private bool IsShared()
    {
        var counts = _members.ConvertAll(static member => member.Assignment.Count);
        return counts.Sum() == PartitionCount
            && counts.Max() - counts.Min() <= 1
            && _members.SelectMany(static member => member.Assignment).Distinct().Count() == PartitionCount;
    }
}
