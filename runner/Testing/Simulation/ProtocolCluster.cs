using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Protocols;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The nodes of your own protocol, in virtual time and without brokers. A test takes it as a parameter, in
/// place of a <see cref="SimulatedCluster"/>. Faults happen only inside <see cref="RunWithFaults"/>.
/// </summary>
public sealed class ProtocolCluster
{
    private const double DriftMax = 0.5;

    private readonly ScenarioRun _run;
    private readonly ProtocolRun _protocol;

    internal ProtocolCluster(ScenarioRun run) => (_run, _protocol) = (run, run.Protocol!);

    /// <summary>The true time since the run began. Use it in checks, because no node could know it.</summary>
    public TimeSpan Elapsed => TimeSpan.FromTicks(_run.World.Now.Ticks);

    /// <summary>
    /// How much too fast or too slow <see cref="ProtocolNode.Now"/> may run, from 0 to 0.5. The default is
    /// 0.01, or 1%. Set it before you start a node.
    /// </summary>
    public double ClockDrift
    {
        get => _protocol.Faults.Drift;
        set
        {
            ThrowIfStarted();
            _protocol.Faults.Drift = value is >= 0 and <= DriftMax
                ? value
                : throw new ArgumentOutOfRangeException(nameof(value), "ClockDrift must be from 0 to 0.5.");
        }
    }

    /// <summary>
    /// How far <see cref="ProtocolNode.UtcNow"/> may be ahead of or behind the true time. The default is
    /// 250 ms. Set it before you start a node.
    /// </summary>
    public TimeSpan ClockError
    {
        get => TimeSpan.FromMilliseconds(_protocol.Faults.ClockErrorMs);
        set
        {
            ThrowIfStarted();
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.Zero);
            _protocol.Faults.ClockErrorMs = (long)value.TotalMilliseconds;
        }
    }

    /// <summary>
    /// Adds a node for each name. Each start of a node calls <paramref name="main"/>, so create the node's
    /// memory there. The first start comes when the test next lets time pass.
    /// </summary>
    public void Start(IReadOnlyList<string> names, Func<ProtocolNode, EngineTask> main) =>
        _protocol.Add(names, isClient: false, machine => main(new(machine)));

    /// <summary>Adds a node that never crashes or pauses. Its messages meet the usual faults.</summary>
    public void StartClient(string name, Func<ProtocolNode, EngineTask> main) =>
        _protocol.Add([name], isClient: true, machine => main(new(machine)));

    /// <summary>Calls the check from now on, each time that a node has run up to an await.</summary>
    public void AfterEachStep(Action check) => _protocol.Checks.Add(check);

    /// <summary>
    /// Lets time pass with faults, for as long as the search has chosen. Afterwards all nodes run, and all
    /// links work. Call it once.
    /// </summary>
    public void RunWithFaults()
    {
        _protocol.ThrowIfInNode();
        var faults = _protocol.Faults;
        faults.Open();
        while (_run.World.Now < faults.EndsAt)
        {
            _run.Advance(faults.EndsAt);
        }
        _run.AdvanceUntil(() => _protocol.HaveAllStarted, _run.World.Now.PlusMs(_protocol.PatienceMs));
        _protocol.Story.OnCalm();
    }

    /// <summary>Lets time pass without faults.</summary>
    public void RunFor(TimeSpan time)
    {
        _protocol.ThrowIfInNode();
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        _run.Advance(new Instant(_run.World.Now.Ticks + time.Ticks));
    }

    /// <summary>Lets time pass without faults until the condition holds, or else fails the run.</summary>
    /// <param name="condition">Is checked after each step.</param>
    /// <param name="within">The longest wait. The default is ten minutes.</param>
    /// <param name="name">Names the condition in a failure. The default is its code.</param>
    public void RunUntil(
        Func<bool> condition,
        TimeSpan? within = null,
        [CallerArgumentExpression(nameof(condition))] string name = "")
    {
        RunFor(TimeSpan.Zero);    // the nodes start before the first check
        var ms = (long?)within?.TotalMilliseconds ?? _protocol.PatienceMs;
        if (!_run.AdvanceUntil(condition, _run.World.Now.PlusMs(ms)))
        {
            var code = string.Join(' ', name.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
            var words = $"after {CallWords.Time(ms)} without faults, RunUntil still waited for "
                + (code.StartsWith("() => ", StringComparison.Ordinal) ? code["() => ".Length..] : code);
            _run.World.Fail(new BrokenPromise(ScenarioPromises.Finishes, words), NodeId.None);
            RunFor(TimeSpan.Zero);    // throws, because the run has ended
        }
    }

    private void ThrowIfStarted([CallerMemberName] string property = "")
    {
        if (_protocol.Machines.Count > 0)
        {
            throw new InvalidOperationException($"Set {property} before you start the first node.");
        }
    }
}
