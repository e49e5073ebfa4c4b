using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>
/// Starts and ends the <see cref="AtStep"/> faults of a run. Such a fault schedules nothing before it hits,
/// so a plan with the faults of <see cref="Hits"/> gives the same run, however they were chosen.
/// </summary>
internal sealed class StepFaults(ProtocolRun run, Plan plan, RunTally tally)
{
    private const int Million = 1_000_000;

    private readonly List<AtStep> _waiting = [.. plan.Faults.OfType<AtStep>().OrderBy(static it => it.AtMs)];
    private readonly List<(NodeMachine, NodeStep, string, string)> _stepsOfMs = [];
    private readonly World _world = run.World;
    private Instant? _openedAt;
    private Instant _closesAt;
    private long _ms;

    /// <summary>Adds faults to those of the plan; null to follow the plan only.</summary>
    public IStepAimer? Aimer { get; set; }

    /// <summary>The faults that have begun, in order, each with the time of its step.</summary>
    public List<AtStep> Hits { get; } = [];

    /// <summary>The share by which a drifting clock is too fast or too slow.</summary>
    public double Drift { get; set; } = 0.01;

    public long ClockErrorMs { get; set; } = 250;

    public bool HasOpened => _openedAt is not null;

    public bool HasClosed => HasOpened && _world.Now >= _closesAt;

    /// <summary>The time from which no fault begins, and all that have begun are over.</summary>
    public Instant EndsAt { get; private set; }

    /// <summary>The time of the run's end, as faults count it.</summary>
    public long ElapsedMs => _world.Now.MsSince(_openedAt ?? _world.Now);

    public bool DefersCrashes { get; set; }

    public void Open()
    {
        if (HasOpened)
        {
            throw new InvalidOperationException("Call RunWithFaults only once in a test.");
        }
        _openedAt = _world.Now;
        EndsAt = _closesAt = _world.Now.PlusMs(plan.DurationMs);
    }

    public void LastUntil(Instant time) => EndsAt = Instant.Max(EndsAt, time);

    /// <summary>Called for a new node, whose clock then keeps this drift.</summary>
    public long DriftPpmOf(NodeMachine machine)
    {
        if (Drift == 0 || _waiting.Find(one => (one.Step, one.Name) == (NodeStep.Add, machine.Name))
            is not { Effect: StepEffect.FastClock or StepEffect.SlowClock } fault)
        {
            return 0;
        }
        _waiting.Remove(fault);
        Note(fault, machine);
        return (long)(Drift * Million) * (fault.Effect == StepEffect.FastClock ? 1 : -1);
    }

    /// <inheritdoc cref="ProtocolRun.OnStep"/>
    public AtStep? Reach(NodeMachine machine, StepSituation situation, string peer)
    {
        if (!HasOpened || HasClosed || _world.Violation is not null)
        {
            return null;
        }
        if (_ms != ElapsedMs)
        {
            _ms = ElapsedMs;
            _stepsOfMs.Clear();
        }
        run.Census.OnStep(situation, _ms);
        var step = (machine, situation.Step, situation.Target, peer);
        AtStep? ofMessage = null;
        for (var index = 0; index < _waiting.Count && _waiting[index].AtMs <= _ms; index++)
        {
            var fault = _waiting[index];
            if (fault.Step == situation.Step
                && (fault.Name, fault.Target, fault.Peer) == (machine.Name, situation.Target, peer)
                && (fault.AtMs < _ms || fault.Skip <= SkipOf(step)))
            {
                _waiting.RemoveAt(index--);
                Begin(fault with { AtMs = _ms, Skip = SkipOf(step) }, machine, ref ofMessage);
            }
        }
        foreach (var fault in Aimer?.Choose(run, machine, situation, peer) ?? [])
        {
            Begin(fault with { AtMs = _ms, Skip = SkipOf(step) }, machine, ref ofMessage);
        }
        _stepsOfMs.Add(step);
        return ofMessage;
    }

    private int SkipOf((NodeMachine, NodeStep, string, string) step) => _stepsOfMs.Count(step.Equals);

    private void Begin(AtStep fault, NodeMachine machine, ref AtStep? ofMessage)
    {
        if (fault.Effect <= StepEffect.Repeat)
        {
            if (ofMessage is null)
            {
                Note(ofMessage = fault, machine);
            }
            return;
        }
        if (fault.Effect == StepEffect.OldMessage)
        {
            SendOldMessage(fault, machine);
            return;
        }
        var side = MachinesOf(fault.Side).FindAll(one => CanHit(fault.Effect, one));
        var others = MachinesOf(fault.Others);
        if (side is [] || (fault.Effect <= StepEffect.Stall && others is []))
        {
            return;
        }
        Note(fault with { Side = NamesOf(side), Others = NamesOf(others) }, machine);
        var end = _world.Now.PlusMs(fault.ForMs);
        LastUntil(end);
        foreach (var one in side)
        {
            Hit(fault, one, end);
            others.ForEach(other => Cut(fault, one, other, end));
        }
    }

    private void SendOldMessage(AtStep fault, NodeMachine machine)
    {
        if ((MachinesOf(fault.Side), MachinesOf(fault.Others)) is ([var from], [var to])
            && to.OldLetter(from, fault.ForMs) is { } letter)
        {
            Note(fault, machine, letter);
            run.Network.Deliver(to, letter with { IsLate = true }, _world.Now);
        }
    }

    private bool CanHit(StepEffect effect, NodeMachine machine) => effect switch
    {
        <= StepEffect.Stall => true,
        StepEffect.ClockAhead or StepEffect.ClockBack => ClockErrorMs > 0,
        _ => !machine.IsClient && machine.Node.Shard is not null,
    };

    private void Hit(AtStep fault, NodeMachine machine, Instant end)
    {
        switch (fault.Effect)
        {
            case StepEffect.Kill or StepEffect.PowerCut when DefersCrashes:
                _world.At(_world.Now, () => Crash(fault, machine, end));
                break;
            case StepEffect.Kill or StepEffect.PowerCut:
                Crash(fault, machine, end);
                break;
            case StepEffect.Pause:
                machine.Node.Pause(end);
                break;
            case StepEffect.SlowSync:
                machine.SlowSyncMs = fault.ForMs;
                break;
            case StepEffect.ClockAhead or StepEffect.ClockBack:
                machine.Node.WallOffsetMs = ClockErrorMs * (fault.Effect == StepEffect.ClockAhead ? 1 : -1);
                break;
            default:
                break;
        }
    }

    private void Crash(AtStep fault, NodeMachine machine, Instant end)
    {
        if (machine.Node.Shard is not null)
        {
            machine.SlowSyncMs = 0;
            machine.Node.Crash(fault.Effect == StepEffect.Kill ? CrashKind.Process : CrashKind.PowerCut);
            _world.At(end, machine.Node.Start);
        }
    }

    private void Cut(AtStep fault, NodeMachine from, NodeMachine to, Instant end)
    {
        var network = _world.Network;
        if (fault.Effect == StepEffect.Stall)
        {
            network.Stall(from.Id, to.Id, end);
        }
        else if (fault.Effect == StepEffect.LoseType)
        {
            run.Network.LostTypes(from, to).Add(fault.Target);
            _world.At(end, () => run.Network.LostTypes(from, to).Remove(fault.Target));
        }
        else if (fault.Effect == StepEffect.OneWay)
        {
            network.Cut(from.Id, to.Id);
            _world.At(end, () => network.Heal(from.Id, to.Id));
        }
        else if (fault.Effect == StepEffect.Partition)
        {
            var links = network.CutBetween(from.Id, [to.Id]);
            _world.At(end, () => network.Heal(links));
        }
    }

    private void Note(AtStep fault, NodeMachine machine, Letter? old = null)
    {
        Hits.Add(fault);
        tally.Faults++;
        tally.FaultsAtWork += fault.Step == NodeStep.Add ? 0 : 1;
        run.Tally.Add(fault.Effect);
        if (!run.Story.IsTold)
        {
            return;
        }
        var ids = MachinesOf(fault.Side).DefaultIfEmpty(machine).Select(static one => one.Id.Value).ToList();
        List<KeyValuePair<string, string>> fields =
            [new("side", $"[{string.Join(',', ids)}]"), new("forMs", $"{(old is null ? fault.ForMs : 0)}")];
        _world.Trace.Remark(new(ids[0]), new FaultBegan(Hits.Count, CallWords.Name(fault.Effect), fields));
        var message = old is null ? run.Story.LastSent : ValueWords.Of(old.Message);
        var told = old is null ? fault : fault with { ForMs = _world.Now.MsSince(old.SentAt) };
        run.Story.OnFault(machine, StepWords.Of(told, message, Drift, ClockErrorMs));
    }

    private static List<string> NamesOf(List<NodeMachine> machines) =>
        machines.ConvertAll(static one => one.Name);

    private List<NodeMachine> MachinesOf(IReadOnlyList<string> names) =>
        [.. names.Select(run.TryFind).OfType<NodeMachine>()];
}

/// <summary>Chooses faults while a run goes on. It must not change the run in any other way.</summary>
internal interface IStepAimer
{
    /// <summary>Called for each step inside RunWithFaults. The run sets the time of the results.</summary>
    IReadOnlyList<AtStep> Choose(ProtocolRun run, NodeMachine machine, StepSituation situation, string peer);
}
