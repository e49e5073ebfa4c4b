using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise G10 for one group of transformers: the committed output has each committed input once.
/// </summary>
internal sealed class ExactlyOnce(TransformerPlan plan)
{
    private readonly List<(int Partition, RecordIdentity Input, RecordIdentity Output)> _transformed = [];
    private readonly SortedDictionary<int, long> _ends = [];    // by input partition
    private readonly HashSet<RecordIdentity> _repeatable = [];  // outputs; never enumerated

    /// <summary>Returns the offset below which a member has found all records processed.</summary>
    public long EndOf(int partition) => _ends.GetValueOrDefault(partition);

    public void OnProcessed(int partition, Offset end) =>
        _ends[partition] = Math.Max(EndOf(partition), end.Value);

    public void OnTransformed(int partition, RecordIdentity input, RecordIdentity output) =>
        _transformed.Add((partition, input, output));

    /// <summary>The committed offset has expired, so the group may repeat its work so far.</summary>
    public void OnForgotten(int partition) =>
        _transformed.FindAll(one => one.Partition == partition).ForEach(one => _repeatable.Add(one.Output));

    /// <summary>Compares the final reads of both topics. Returns the violation, or null.</summary>
    public BrokenPromise? Judge(ExpectedState expected)
    {
        var committed = expected.Topic(plan.Output).ReadBack.Select(static one => one.Identity).ToHashSet();
        var outputs = _transformed.Where(one => committed.Contains(one.Output))
            .ToLookup(static one => one.Input, static one => one.Output);
        var torn = expected.Transactions.Torn.SelectMany(static one => one.Inputs).ToHashSet();
        foreach (var (partition, offset, input) in expected.Topic(plan.Topic).ReadBack)
        {
            var count = outputs[input].Count();
            var isWrong = count == 0
                ? offset.Value < EndOf(partition)
                : outputs[input].Count(output => !_repeatable.Contains(output)) > 1;
            if (isWrong && !torn.Contains(input))
            {
                var place = $"offset {offset} of {plan.Topic}-{partition}";
                return new BrokenPromise(
                    "G10", $"group {plan.Group} has committed {count} outputs for {place}");
            }
        }
        return expected.IsReal ? JudgeInputs(expected) : null;
    }

    /// <summary>With real nodes, only the final read shows that an input was never committed.</summary>
    private BrokenPromise? JudgeInputs(ExpectedState expected)
    {
        var committed = expected.Topic(plan.Topic).ReadBack.Select(static one => one.Identity).ToHashSet();
        return _transformed.FindAll(one => !committed.Contains(one.Input)) is [var first, ..]
            ? new BrokenPromise(
                "aborted-read", $"group {plan.Group} has read {first.Input}, which {plan.Topic} now lacks")
            : null;
    }
}
