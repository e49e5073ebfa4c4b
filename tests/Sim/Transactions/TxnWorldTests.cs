using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Models.Checking;
using Testbed.Models.Transactions;
using Testbed.Tests.Shared;
using Xunit;
using Xunit.Abstractions;

namespace Testbed.Tests.Sim.Transactions;

/// <summary>The right rules keep every promise, in every state of a small world.</summary>
public sealed class TxnWorldTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(2, 1, false, 150_000)]
    public void Version_2_keeps_every_promise(int transactions, int failovers, bool expires, int statesMin)
    {
        var bounds = new TxnBounds(Producers: 2, Partitions: 2, transactions)
        {
            Failovers = failovers,
            ProducersExpire = expires,
            ZombiesConfirm = !expires,
        };
        var report = TxnFocus.Check(bounds, new TxnRules());
        output.WriteLine($"{bounds}: {report}");
        Assert.Equal((null, true), (report.Violation, report.IsComplete));
        Assert.InRange(report.States, statesMin, int.MaxValue);
    }

    [LongTheory]
    [InlineData(2, 1, true, 400_000)]
    [InlineData(2, 2, false, 700_000)]
    [InlineData(3, 1, false, 7_000_000)]
    public void Version_2_keeps_every_promise_in_larger_worlds(
        int transactions, int failovers, bool expires, int statesMin) =>
        Version_2_keeps_every_promise(transactions, failovers, expires, statesMin);

    [Theory]
    [InlineData(2, 1, 1)]
    [InlineData(1, 2, 0)]
    public void Merging_states_by_their_encoding_loses_none(int producers, int transactions, int failovers)
    {
        var bounds = new TxnBounds(producers, Partitions: 2, transactions) { Failovers = failovers };
        var world = new TxnSpecification(bounds, new TxnRules());
        var (seen, encodings) = (new HashSet<string>(), new HashSet<string>());
        var waiting = new Stack<TxnModelState>([world.Start]);
        var bytes = new byte[1024];
        while (waiting.TryPop(out var state))
        {
            if (seen.Add(Describe(state)))
            {
                encodings.Add(Convert.ToHexString(bytes, 0, world.Encode(state, bytes)));
                var steps = new List<Transition<TxnModelState, TxnStep>>();
                world.AddSteps(state, steps);
                steps.ForEach(step => waiting.Push(step.After));
            }
        }
        Assert.Equal(encodings.Count, TxnFocus.Check(bounds, new TxnRules()).States);
        Assert.InRange(seen.Count, encodings.Count + 1, encodings.Count * 2);
    }

    private static string Describe(TxnModelState state)
    {
        var (epoch, durable, pending, unmarked, markers, zombies) = state.Coordinator;
        var records = zombies.Concat(markers.Select(static marker => marker.Decision))
            .Append(durable)
            .Append(pending ?? durable);
        return $"{epoch} {unmarked} {string.Join(' ', state.Epochs)} {string.Concat(state.Transactions)} "
            + $"{string.Concat(state.Leaders)} {string.Concat(markers)} "
            + string.Concat(records.Select(static record => (record, record.Cause)));
    }
}
