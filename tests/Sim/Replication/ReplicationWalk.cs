using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Histories;
using Testbed.Models.Replication;

namespace Testbed.Tests.Sim.Replication;

/// <summary>One way through the specification, with a judge who is told of each step.</summary>
internal sealed class ReplicationWalk
{
    private readonly ReplicationSpecification _specification;
    private readonly List<Transition<ReplicationState, ReplicationStep>> _steps = [];

    public ReplicationWalk(ReplicationBounds bounds, ReplicationRules rules)
    {
        _specification = new ReplicationSpecification(bounds, rules);
        State = _specification.Start;
        Trace.TellStart(State);
    }

    public ReplicationTrace Trace { get; } = new();

    public ReplicationState State { get; private set; }

    public SortedDictionary<ReplicationStepKind, int> Taken { get; } = [];

    /// <summary>Takes the steps that a checker has told.</summary>
    public BrokenPromise? Follow(IEnumerable<string> told) => told
        .Select(words => Take(Steps().First(next => next.Step.ToString() == words)))
        .FirstOrDefault(static wrong => wrong is not null);

    /// <summary>
    /// Takes random steps. Disturbances and new records are rare; otherwise followers would never catch up.
    /// At least one replica always remains electable.
    /// </summary>
    public BrokenPromise? Wander(Prng random, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var isDisturbed = random.Chance(1, 10);
            var steps = Steps()
                .Where(next => IsDisturbance(next.Step) == isDisturbed && HasHope(next.After.Partition))
                .ToList();
            var kinds = steps.Select(static next => next.Step.Kind).Distinct().ToList();
            if (kinds.Count == 0)
            {
                continue;
            }
            var kind = kinds[random.Below(kinds.Count)];    // there are many ways to crash
            steps.RemoveAll(next => next.Step.Kind != kind);
            if (Take(steps[random.Below(steps.Count)]) is { } wrong)
            {
                return wrong;
            }
        }
        return null;
    }

    private static bool IsDisturbance(ReplicationStep step) => step.Kind
        is ReplicationStepKind.Fence or ReplicationStepKind.FenceAll
        or ReplicationStepKind.Crash or ReplicationStepKind.Append;

    private static bool HasHope(ReplicationPartition partition) =>
        partition.Isr.Union(partition.Eligible).Count > 0;

    private List<Transition<ReplicationState, ReplicationStep>> Steps()
    {
        _steps.Clear();
        _specification.AddSteps(State, _steps);
        return _steps;
    }

    private BrokenPromise? Take(Transition<ReplicationState, ReplicationStep> next)
    {
        var before = State;
        State = next.After;
        Taken[next.Step.Kind] = Taken.GetValueOrDefault(next.Step.Kind) + 1;
        return Trace.Tell(before, next.Step, State);
    }
}
