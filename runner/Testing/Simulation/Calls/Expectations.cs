using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Testing.Assertions;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Carries out the calls of <see cref="Expect"/> in one run.</summary>
/// <param name="tally">Counts the names.</param>
/// <param name="fail">Fails the run with a promise, a culprit, an exception and a node.</param>
internal sealed class Expectations(ExpectationTally tally, Action<string, string, Exception, NodeId> fail)
{
    [ThreadStatic]
    private static Expectations? _ofThisThread;

    private readonly List<long> _reached = [];

    static Expectations() => Expect.Observer = new Observer();

    /// <summary>Set by the simulator's thread during a run, because a test may run without a fiber.</summary>
    public static Expectations? OfThisThread { get => _ofThisThread; set => _ofThisThread = value; }

    /// <summary>Null outside a run, and for the finally blocks of a process that has ended.</summary>
    public static Expectations? Current => ProcessHost.Current is { } host
        ? host.Calls.IsLive ? host.Parts.Get<Expectations>() : null
        : _ofThisThread;

    /// <summary>Returns the node of a protocol whose code runs now, or null.</summary>
    public Func<(string Name, NodeId Id)?>? RunningNode { get; init; }

    /// <summary>Called with the name of each Sometimes that is true.</summary>
    public Action<string>? Reached { get; init; }

    /// <summary>Returns the hashes of the Sometimes that have been true since the previous call.</summary>
    public long[] TakeReached()
    {
        long[] hashes = [.. _reached];
        _reached.Clear();
        return hashes;
    }

    /// <summary>Fails the run, and blames the service or the test whose code runs on this thread.</summary>
    /// <param name="name">Tells this failure from others.</param>
    /// <param name="words">Completes "billing ...".</param>
    public void Break(string name, string words)
    {
        var host = ProcessHost.Current;
        var node = RunningNode?.Invoke();
        var (promise, culprit) = node is null && host is null or { Calls.IsOfTest: true }
            ? (ScenarioPromises.TestPasses, "the test")
            : (ScenarioPromises.ServiceRuns, node?.Name ?? host!.Name);
        var error = new BrokenExpectationException(name, $"{culprit} {words}");
        fail(promise, culprit, error, node?.Id ?? host?.Process.Shard.Id.Node ?? NodeId.None);
    }

    private void OnAlways(bool condition, string name, string? details)
    {
        tally.Checked.Add(name);
        if (!condition)
        {
            Break(name, $"broke \"{name}\"{(details is null ? "" : $": {details}")}");
        }
    }

    private void OnSometimes(bool condition, string name)
    {
        tally.OnSometimes(name, condition);
        if (condition)
        {
            Reached?.Invoke(name);
        }
        if (condition && unchecked((long)StableHash.Of(name)) is var hash && !_reached.Contains(hash))
        {
            _reached.Add(hash);
        }
    }

    private sealed class Observer : IExpectObserver
    {
        public bool IsInRun => Current is not null;

        public void OnAlways(bool condition, string name, string? details) =>
            Current?.OnAlways(condition, name, details);

        public void OnSometimes(bool condition, string name) => Current?.OnSometimes(condition, name);
    }
}

/// <summary>The cause of a run's failure at an Always, a monitor or a returned property.</summary>
/// <param name="name">Equal for failures of the same statement, whatever their values.</param>
/// <param name="message">The whole sentence for the report.</param>
/// <param name="cause">The exception inside a property, if any.</param>
internal sealed class BrokenExpectationException(string name, string message, Exception? cause = null)
    : InvalidOperationException(message, cause)
{
    public string Name => name;
}
