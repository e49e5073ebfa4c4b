using System;
using System.Collections.Generic;
using System.Linq;
using FsCheck;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Lets FsCheck evaluate the property that a test has returned, once for the run.</summary>
internal sealed class ReturnedProperty(ScenarioRun run) : IRunner
{
    private readonly (long Ticks, int Services) _before = (run.World.Now.Ticks, run.Services.Count);

    /// <summary>Throws if the property is false.</summary>
    /// <param name="property">The result of the test.</param>
    /// <param name="map">The test's generators.</param>
    /// <param name="size">FsCheck's size for values that the property generates itself.</param>
    public void Evaluate(Property property, IEnumerable<Type> map, int size)
    {
        var replay = new Replay(new Rnd(run.World.Seed), size);
        Check.One(Config.Default.WithArbitrary(map).WithReplay(replay).WithRunner(this), property);
    }

    void IRunner.OnStartFixture(Type type)
    {
    }

    /// <summary>FsCheck would evaluate the body again for each smaller value, on the used cluster.</summary>
    void IRunner.OnArguments(
        int number, FSharpList<object> values, FSharpFunc<int, FSharpFunc<FSharpList<object>, string>> show)
    {
        if (AreGenerated(values) && _before != (run.World.Now.Ticks, run.Services.Count))
        {
            throw new InvalidOperationException("The body of ForAll uses the cluster, so its values cannot "
                + "be shrunk. Make them parameters of the test, and put their generators into Arbitrary.");
        }
    }

    void IRunner.OnShrink(FSharpList<object> values, FSharpFunc<FSharpList<object>, string> show)
    {
    }

    void IRunner.OnFinished(string name, TestResult result)
    {
        var tally = run.Journal.Tally.Expectations;
        switch (result)
        {
            case TestResult.Passed passed:
                passed.Item1.Stamps.SelectMany(static one => one.Item2).ToList().ForEach(tally.OnClass);
                break;
            case TestResult.Failed failed:
                throw FailureOf(failed);
            default:
                tally.DiscardedRuns = 1;
                break;
        }
    }

    /// <summary>FsCheck passes null to a lambda without parameters.</summary>
    private static bool AreGenerated(FSharpList<object> values) => values.Any(static one => one is not null);

    private static BrokenExpectationException FailureOf(TestResult.Failed failed)
    {
        // For a property that is merely false, FsCheck makes an exception that was never thrown.
        var cause = (failed.Item4 as Outcome.Failed)?.Item is { StackTrace: not null } thrown ? thrown : null;
        var labels = failed.Item1.Labels.Select(static label => $"\"{label}\"").ToList();
        var values = failed.Item3;
        var words = "the test's property failed"
            + (labels is [] ? "" : $" at {CallWords.List(labels)}")
            + (AreGenerated(values) ? $" for {CallWords.List(values.Select(ScenarioInputs.Show))}" : "")
            + (cause is null ? "" : $" with {cause.GetType().Name}: {cause.Message}");

        // Labels often have values in them, so they cannot tell kinds of failures apart.
        return new BrokenExpectationException(cause?.GetType().Name ?? "", words, cause);
    }
}
