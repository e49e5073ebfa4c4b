using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// Counts the calls of a run, and starts the <see cref="AtCall"/> faults. Such a fault schedules nothing
/// before it hits. A fault that an <see cref="IAimer"/> chooses during the run therefore gives the same run
/// as that fault in the plan.
/// </summary>
internal sealed class AimedFaults
{
    /// <summary>The id of the first aimed fault. Random faults have lower ids.</summary>
    public const int FirstId = 101;

    private readonly Dictionary<(int Node, ServiceCallKind Kind, string Target), int> _counts = [];
    private readonly List<AtCall> _waiting;
    private readonly CallEffects _effects;
    private readonly World _world;
    private readonly CoverageGaps _gaps;
    private readonly int _machineCount;

    public AimedFaults(World world, Plan plan, RunJournal journal, IReadOnlyList<IRunService> services)
    {
        (_world, _gaps, _machineCount) = (world, journal.Tally.Gaps, plan.Scenario!.Machines);
        _waiting = [.. plan.Faults.OfType<AtCall>()];
        _effects = new CallEffects(world, plan, this, services);
        HealsAt = new Instant(0).PlusMs(plan.DurationMs);
        Failing = new FailingCalls(world, this, journal.Tally);
        Races = new DataRaces(Failing, services);
    }

    /// <summary>Adds faults after those of the plan; null to follow the plan only.</summary>
    public IAimer? Aimer { get; set; }

    /// <summary>Lets a hazard act just before each call, on the fiber of that call.</summary>
    public Action<ServiceCall>? Calling { get; set; }

    /// <summary>True while the test is in RunUntilQuiet, which waits for any further fault.</summary>
    public bool IsAwaited { get; set; }

    /// <summary>The faults that have begun, in order.</summary>
    public List<CallHit> Hits { get; } = [];

    /// <summary>The calls that a fault could have hit, in order.</summary>
    public List<MadeCall> Made { get; } = [];

    /// <summary>The faults of the plan whose calls have not come.</summary>
    public IReadOnlyList<AtCall> Missed => _waiting;

    /// <summary>The time by which all faults that have begun are over.</summary>
    public Instant EndsAt => Instant.Max(_effects.EndsAt, Failing.EndsAt ?? default);

    /// <summary>The end of the period with random faults.</summary>
    public Instant HealsAt { get; }

    /// <summary>The end of both the random and the aimed faults.</summary>
    public Instant AllEndAt => Instant.Max(HealsAt, EndsAt);

    /// <summary>The schema registry refuses connections until this time, while the brokers go on.</summary>
    public Instant RegistryDownUntil { get; set; }

    public FailingCalls Failing { get; }

    public DataRaces Races { get; }

    /// <summary>Whether a further fault may begin.</summary>
    public bool IsOpen => IsAwaited || _world.Now < HealsAt;

    public void Before(ServiceCall call)
    {
        var key = (call.Node, call.Kind, call.Target);
        call.Nth = _counts[key] = _counts.GetValueOrDefault(key) + 1;
        if (IsOpen)
        {
            Made.Add(new MadeCall(call));
            Aimer?.Observe(call);
        }
        _gaps.OnCall(call);
        Calling?.Invoke(call);
        Reach(call, isAfter: false);
        Failing.Apply(call);
    }

    public void After(ServiceCall call) => Reach(call, isAfter: true);

    private void Reach(ServiceCall call, bool isAfter)
    {
        var isInPlan = call.Node < ScenarioPlan.FirstMachine + _machineCount;
        if (!IsOpen || !(isInPlan || call.Node == AtCall.TestNode))
        {
            return;
        }
        if (_waiting.Count == 0 && Aimer?.Choose(call, isAfter) is { } chosen)
        {
            _waiting.Add(chosen with { Id = FirstId + Hits.Count });
        }
        while (_waiting.Find(one => (one.Nth, one.Node, one.Call, one.Target, one.IsAfter)
            == (call.Nth, call.Node, call.Kind, call.Target, isAfter)) is { } fault)
        {
            _waiting.Remove(fault);
            if (Made.FindLast(one => one.IsHitBy(fault)) is null)
            {
                Made.Add(new MadeCall(call));    // it has begun before the test waited for faults again
            }
            Hits.Add(new CallHit(fault, call.Situation, call.Subject));
            _effects.Begin(fault, call);
        }
    }
}

/// <summary>An aimed fault that has begun.</summary>
/// <param name="Fault">The fault.</param>
/// <param name="Situation">The situation of its call.</param>
/// <param name="Subject">See <see cref="ServiceCall.Subject"/>.</param>
internal sealed record CallHit(AtCall Fault, CallSituation Situation, string Subject);

/// <summary>Chooses faults while a run goes on. It must not change the run in any other way.</summary>
internal interface IAimer
{
    /// <summary>Called first for each call that a fault could hit.</summary>
    void Observe(ServiceCall call)
    {
    }

    /// <summary>Called before and after such a call. Returns null to leave it alone.</summary>
    AtCall? Choose(ServiceCall call, bool isAfter);
}
