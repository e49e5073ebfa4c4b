using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Threads;
using Testbed.Wire;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Carries out aimed faults. Unlike random faults, they outlast the plan's duration.</summary>
internal sealed class CallEffects : IMessageWatcher
{
    private const long DownAfterHangMs = 1_000;
    private const long InFlightMs = 200;    // a call takes this long if SIGTERM must arrive during it
    private const long SuspendStepMs = 1_000;
    private const long RequestWaitMs = 5_000;    // a call's request must leave within this time to be hit

    private readonly AimedFaults _aimed;
    private readonly IReadOnlyList<IRunService> _services;
    private readonly List<Loss> _losses = [];

    public CallEffects(World world, Plan plan, AimedFaults aimed, IReadOnlyList<IRunService> services)
    {
        (World, _aimed, _services) = (world, aimed, services);
        World.Trace.AddMessageWatcher(this);
        foreach (var machine in plan.Scenario!.MachineIds)
        {
            World.Network.Refusals.Watch(machine);
        }
    }

    public Instant EndsAt { get; private set; }

    private World World { get; }

    /// <summary>Called on the fiber of the call. Returns when the service may go on.</summary>
    public void Begin(AtCall fault, ServiceCall call)
    {
        var (node, process) = (World.Node(new NodeId(fault.Node)), call.Host.Process);
        var kind = CallWords.Name(fault.Effect);
        World.Trace.Remark(
            node.Id,
            new FaultBegan(fault.Id, kind, [new("node", $"{fault.Node}"), new("forMs", $"{fault.ForMs}")]));
        var told = call.Host.Journal.OnAimed(fault, call);
        After(
            fault.Effect is CallEffect.ClockAhead or CallEffect.Deploy ? 0 : fault.ForMs,
            () => World.Trace.Remark(node.Id, new FaultEnded(fault.Id)));
        switch (fault.Effect)
        {
            case CallEffect.Kill or CallEffect.PowerCut:
                Crash(node, call.Host, fault);
                process.GiveWay();
                break;
            case CallEffect.Hang:
                // A record or a request is only queued, so its sender goes on unless it awaits the result.
                After(fault.ForMs, () => Kill(node, process, DownAfterHangMs));
                call.IsStuck = true;
                process.WaitUntil(
                    () => call.Kind is ServiceCallKind.Produce or ServiceCallKind.Http && !fault.IsAfter);
                break;
            case CallEffect.Freeze:
                node.Pause(World.Now.PlusMs(fault.ForMs));
                process.GiveWay();
                break;
            case CallEffect.Rebalance:
                call.Host.Calls.Consumers.ForEach(consumer => _ = consumer.Rebalance(fault.ForMs));
                break;
            case CallEffect.CutOff:
                CutOff(fault.Node, fault.ForMs);
                break;
            case CallEffect.Hold or CallEffect.Suspend:
            case CallEffect.Slow when call.Server is not null:
                BeginRace(fault, call, _aimed.Races.Hold(call, fault.ForMs, told));
                break;
            case CallEffect.Fail or CallEffect.Outage or CallEffect.Slow or CallEffect.Deploy
                or CallEffect.DropConnections or CallEffect.Restart:
                BeginTrouble(fault, call);
                break;
            case CallEffect.Refuse:
                World.Network.Refusals.Add(fault.Node, 0, World.Now.PlusMs(RequestWaitMs), static () => { });
                break;
            case CallEffect.ClockAhead:
                node.WallOffsetMs += fault.ForMs;
                break;
            case CallEffect.RegistryOutage:
                _aimed.RegistryDownUntil =
                    Instant.Max(_aimed.RegistryDownUntil, World.Now.PlusMs(fault.ForMs));
                break;
            case CallEffect.Delay:
                call.DelayMs = fault.ForMs;
                if (!call.Host.Calls.IsOfTest)
                {
                    _aimed.Failing.OnTrouble(fault.Node, fault.ForMs);
                }
                break;
            case CallEffect.LoseResponse when RequestOf(call.Kind) is { } api:
                _losses.Add(new Loss(fault, call, api, World.Now.PlusMs(RequestWaitMs)));
                break;
            case CallEffect.LoseResponse:
                call.LosesResponse = true;
                break;
            default:
                process.Scheduler.Assert(false, $"the simulator can carry out the fault {kind}");
                break;
        }
    }

    /// <summary>Holds back a response that is to be lost, until its connection is reset.</summary>
    public void OnSent(World world, in NetworkMessage message)
    {
        foreach (var loss in _losses)
        {
            if (loss.Request is null && message.From.Value == loss.Fault.Node && message.Api == loss.Api
                && world.Now < loss.Until)
            {
                loss.Request = message.Number;
            }
            else if (loss.Request == message.RequestNumber)
            {
                var (broker, client, forMs) = (message.From, message.To, loss.Fault.ForMs);
                loss.Call.NeedsRetry = true;
                world.Network.HoldSending(world.Now.PlusMs(forMs + RequestWaitMs));
                After(forMs, () => world.Network.ResetConnections(client, broker));
                CutOff(client.Value, forMs);
            }
        }
    }

    public void OnReceived(World world, in NetworkMessage message, Instant leftAt)
    {
    }

    private static ApiKey? RequestOf(ServiceCallKind kind) => kind switch
    {
        ServiceCallKind.Produce => ApiKey.Produce,
        ServiceCallKind.Commit => ApiKey.OffsetCommit,
        ServiceCallKind.SendOffsets => ApiKey.TxnOffsetCommit,
        ServiceCallKind.CommitTransaction => ApiKey.EndTxn,
        _ => null,
    };

    private static void SlowDown(ServiceCall call, long ms)
    {
        if (call.Kind == ServiceCallKind.Http || call.Server is not null)
        {
            call.DelayMs = ms;
        }
        else if (call.Kind != ServiceCallKind.Produce)
        {
            call.Host.Sleep(TimeSpan.FromMilliseconds(ms));
        }
    }

    /// <summary>Begins one of the faults that a service may answer by ending.</summary>
    private void BeginTrouble(AtCall fault, ServiceCall call)
    {
        var node = new NodeId(fault.Node);
        _aimed.Failing.OnTrouble(fault.Node, fault.Effect == CallEffect.Deploy ? 0 : fault.ForMs);
        switch (fault.Effect)
        {
            case CallEffect.Slow:
                SlowDown(call, fault.ForMs);
                break;
            case CallEffect.Deploy:
                call.Host.Calls.LastCommitsFailure = fault.How == CallFailure.Error
                    ? null
                    : new DueFailure(fault.How, TimeSpan.FromMilliseconds(InFlightMs));
                _services[fault.Node - ScenarioPlan.FirstMachine].Deploy(fault.ForMs);
                SlowDown(call, InFlightMs);
                break;
            case CallEffect.DropConnections:
                call.Server!.DropConnections();
                break;
            case CallEffect.Restart:
                call.Server!.Restart(fault.ForMs, CallFailure.Refused);
                break;
            case CallEffect.Outage when call.Server is { } server:
                server.Restart(fault.ForMs, fault.How);
                break;
            case CallEffect.Outage when fault is { Call: ServiceCallKind.Produce, How: CallFailure.Refused }:
                World.Network.Refusals.AddOutage(fault.Node, World.Now.PlusMs(fault.ForMs));
                break;
            case CallEffect.Outage when !AtCall.IsToDependency(call.Kind):
                var brokers = World.Nodes.Select(static one => one.Id)
                    .Where(static id => id.Value < ScenarioPlan.FirstMachine);
                Cut(() => World.Network.CutBetween(node, brokers), fault.ForMs);
                break;
            default:
                _aimed.Failing.Add(fault);
                break;
        }
    }

    /// <summary>A slow call keeps its length. Its hold only finds the rivals for the story.</summary>
    private void BeginRace(AtCall fault, ServiceCall call, CallHold hold)
    {
        switch (fault.Effect)
        {
            case CallEffect.Hold:
                call.Hold = hold;
                _aimed.Failing.OnTrouble(fault.Node, fault.ForMs);
                break;
            case CallEffect.Suspend:
                Suspend(World.Node(new NodeId(fault.Node)), call.Host.Process, hold);
                call.Host.Process.GiveWay();
                break;
            default:
                BeginTrouble(fault, call);
                break;
        }
    }

    /// <summary>A pause cannot end early, so it is extended just before each end.</summary>
    private void Suspend(SimNode node, ServiceProcess process, CallHold hold)
    {
        if (!hold.IsOver && process.IsAlive)
        {
            node.Pause(World.Now.PlusMs(SuspendStepMs + 1));
            After(SuspendStepMs, () => Suspend(node, process, hold));
        }
    }

    private void Crash(SimNode node, ProcessHost host, AtCall fault)
    {
        if (fault.Effect == CallEffect.Kill)
        {
            Kill(node, host.Process, fault.ForMs);
            return;
        }
        var damaged = UnsyncedFiles.Of(host.Parts).CutPower(
            fault.Node,
            World.Stream("files of a service", fault.Node, fault.Nth),
            () => Kill(node, host.Process, fault.ForMs, CrashKind.PowerCut));
        if (damaged.Count > 0)
        {
            host.Journal.OnAftermath(
                fault.Node, $"{CallWords.Some(damaged)} lost bytes that were not synced");
        }
    }

    private void Kill(SimNode node, ServiceProcess process, long downMs, CrashKind kind = CrashKind.Process)
    {
        if (!process.IsAlive)
        {
            return;
        }
        World.Crash(node.Id, kind);
        After(downMs, () =>
        {
            if (node.Shard is null)
            {
                World.Restart(node.Id);
            }
        });
    }

    private void CutOff(int node, long forMs) =>
        Cut(() => World.Network.CutOff([node], isBothWays: true), forMs);

    /// <summary>The end of the plan's duration heals all links, so a longer cut is then renewed.</summary>
    private void Cut(Func<IReadOnlyList<Link>> cut, long forMs)
    {
        var cuts = cut();
        var renewalMs = _aimed.HealsAt.MsSince(World.Now) + 1;
        if (World.Now < _aimed.HealsAt && renewalMs < forMs)
        {
            After(renewalMs, () =>
            {
                World.Network.Heal(cuts);
                Cut(cut, forMs - renewalMs);
            });
        }
        else
        {
            After(forMs, () => World.Network.Heal(cuts));
        }
    }

    private void After(long ms, Action step)
    {
        EndsAt = Instant.Max(EndsAt, World.Now.PlusMs(ms));
        World.At(World.Now.PlusMs(ms), step);
    }

    private sealed record Loss(AtCall Fault, ServiceCall Call, ApiKey Api, Instant Until)
    {
        /// <summary>The number of the request's message, once it is sent.</summary>
        public long? Request { get; set; }
    }
}
