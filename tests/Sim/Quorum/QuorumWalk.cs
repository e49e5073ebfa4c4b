using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Histories;
using Testbed.Models.Quorum;

namespace Testbed.Tests.Sim.Quorum;

/// <summary>One way through the specification, with a judge who is told of each step.</summary>
internal sealed class QuorumWalk(QuorumBounds bounds, QuorumRules rules)
{
    private readonly QuorumSpecification _specification = new(bounds, rules);
    private readonly List<Transition<QuorumState, QuorumStep>> _steps = [];

    public QuorumTrace Trace { get; } =
        new([.. Enumerable.Range(0, bounds.Voters).Select(static number => new NodeId(number))]);

    public QuorumState State { get; private set; } = new QuorumSpecification(bounds, rules).Start;

    public SortedDictionary<string, int> Taken { get; } = [];

    /// <summary>Takes the steps that a checker has told.</summary>
    public BrokenPromise? Follow(IEnumerable<string> told) => told
        .Select(words => Take(Steps().First(next => next.Step.ToString() == words)))
        .FirstOrDefault(static wrong => wrong is not null);

    /// <summary>Takes random steps. Disturbances are rare; otherwise nothing would be committed.</summary>
    public BrokenPromise? Wander(Prng random, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var isDisturbed = random.Chance(1, 20);
            var steps = Steps().Where(next => IsDisturbance(next.Step) == isDisturbed).ToList();
            if (steps.Count > 0 && Take(steps[random.Below(steps.Count)]) is { } wrong)
            {
                return wrong;
            }
        }
        return null;
    }

    public static bool IsDisturbance(QuorumStep step) => step.Kind
        is QuorumStepKind.Ask or QuorumStepKind.Stand or QuorumStepKind.Resign or QuorumStepKind.Crash;

    private List<Transition<QuorumState, QuorumStep>> Steps()
    {
        _steps.Clear();
        _specification.AddSteps(State, _steps);
        return _steps;
    }

    private BrokenPromise? Take(Transition<QuorumState, QuorumStep> next)
    {
        var before = State;
        State = next.After;
        var isTruncation = State[next.Step.Node].Log.End < before[next.Step.Node].Log.End;
        var kind = next.Step.Kind == QuorumStepKind.Copy && isTruncation ? "Truncate" : $"{next.Step.Kind}";
        Taken[kind] = Taken.GetValueOrDefault(kind) + 1;
        return Trace.Tell(before, next.Step, State);
    }
}
