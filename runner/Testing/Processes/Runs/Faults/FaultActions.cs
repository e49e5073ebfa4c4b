using System.Diagnostics;
using System.Threading.Tasks;
using Testbed.Sim.Faults;
using Testbed.Testing.Common;
using Testbed.Testing.Processes.Relays;

namespace Testbed.Testing.Processes.Runs;

/// <summary>Carries out the faults that act on a process, a group, a broker or a relay.</summary>
internal sealed class FaultActions(
    RunContext context, ServiceInstances instances, GroupSessions sessions, RunServers servers)
{
    /// <summary>In this time the process's other connections can overtake a held request.</summary>
    private const int OvertakeMs = 100;

    private const int HoldAtSigtermMs = 1_000;
    private const int NoticeMaxMs = 4_000;    // above the usual heartbeat.interval.ms
    private const int RejoinMaxMs = 10_000;
    private const int SettledMs = 300;

    private static readonly ProxyAction Passes = new(ProxyActionKind.Pass);
    private static readonly ProxyAction LosesRequest = new(ProxyActionKind.LoseRequest);
    private static readonly ProxyAction LosesResponse = new(ProxyActionKind.LoseResponse);

    /// <summary>Completes when the fault is over.</summary>
    public async Task Carry(ActiveFault active)
    {
        var (fault, call, release) = active;
        switch (fault.Effect)
        {
            case CallEffect.Kill:
                await context.Delay(fault.IsAfter ? 0 : OvertakeMs);
                await Kill(active);
                break;
            case CallEffect.Hang:
                var commits = call.Process.CommitCount;
                await context.Until(() => call.Process.CommitCount > commits, fault.ForMs);
                context.Events.Add(call.Process, EntryKind.End, "was killed");
                await Kill(active);
                break;
            case CallEffect.Deploy:
                await Terminate(active);
                break;
            case CallEffect.Freeze:
                await Freeze(active);
                break;
            case CallEffect.Rebalance:
                await Rebalance(active);
                break;
            case CallEffect.Restart:
                await RestartBroker(active);
                break;
            case CallEffect.LoseResponse:
                release.TrySetResult(LosesResponse);
                break;
            case CallEffect.Hold:
                await context.Overlap.Hold(fault.ForMs);
                break;
            case CallEffect.Slow:
                await context.Delay(fault.ForMs);
                break;
            case CallEffect.DropConnections or CallEffect.Outage:
                var outage = servers.Outage(call.Items[0].Subject, fault.ForMs);
                release.TrySetResult(LosesRequest);
                await outage;
                break;
            default:
                throw new UnreachableException($"{fault.Effect} is no action on a process");
        }
    }

    private async Task Kill(ActiveFault active)
    {
        var process = active.Call.Process;
        var isOurs = process.TryClaim();
        await instances.ControlOf(process).Kill();
        active.Release.TrySetResult(active.Fault.IsAfter ? LosesResponse : LosesRequest);
        await (isOurs ? instances.Replace(process) : Task.CompletedTask);
    }

    /// <summary>
    /// The held request stands for one that is still in the client, so it ends with the process.
    /// </summary>
    private async Task Terminate(ActiveFault active)
    {
        var process = active.Call.Process;
        if (!process.TryClaim())
        {
            return;
        }
        var control = instances.ControlOf(process);
        control.Signal("TERM");
        await context.Until(() => control.Drained.IsCompleted, HoldAtSigtermMs);
        active.Release.TrySetResult(control.Drained.IsCompleted ? LosesRequest : Passes);
        await instances.ReplaceAfterSigterm(process, active.Fault.ForMs - HoldAtSigtermMs);
    }

    /// <summary>
    /// The process sleeps until the other instances have done its work, or briefly if it is alone.
    /// </summary>
    private async Task Freeze(ActiveFault active)
    {
        var (process, began) = (active.Call.Process, context.Events.Now);
        var (assignments, wasMember) = (process.AssignmentCount, sessions.IsMember(process));
        instances.ControlOf(process).Signal("STOP");
        await context.Delay(SettledMs);
        await sessions.Expire(process);
        if (wasMember)
        {
            context.Events.Add(
                process, EntryKind.Group, "was dropped by its group, as after its session timeout");
        }
        var isAlone = context.Options.Programs[process.Seat.Program - 1].Instances == 1;
        await context.Until(() => !wasMember || isAlone || AreOthersDone(), active.Fault.ForMs);
        instances.ControlOf(process).Signal("CONT");
        active.LastedMs = context.Events.Now.MsSince(began);
        active.Release.TrySetResult(Passes);
        await context.Until(
            () => !wasMember || process.IsGone || process.AssignmentCount > assignments, RejoinMaxMs);

        bool AreOthersDone() => context.Progress.Unread is [] && context.Events.IdleMs > SettledMs;
    }

    private async Task Rebalance(ActiveFault active)
    {
        var (process, began) = (active.Call.Process, context.Events.Now);
        var notices = process.NoticeCount;
        var visit = sessions.JoinOf(process.Seat.Program) is { } join
            ? GuestMember.Visit(context.Cluster.Target, join, context.Stop)
            : Task.CompletedTask;
        await context.Until(() => process.NoticeCount > notices || visit.IsCompleted, NoticeMaxMs);
        active.Release.TrySetResult(Passes);
        await visit;
        active.LastedMs = context.Events.Now.MsSince(began);
        var assignments = process.AssignmentCount;
        await context.Until(() => process.IsGone || process.AssignmentCount > assignments, NoticeMaxMs);
    }

    /// <summary>A clean stop gives the broker's partitions and coordinators to the other brokers.</summary>
    private async Task RestartBroker(ActiveFault active)
    {
        var began = context.Events.Now;
        await context.Cluster.Brokers.Stop(active.Call.Broker);
        active.Release.TrySetResult(LosesRequest);
        await context.Cluster.Brokers.Restart(active.Call.Broker);
        active.LastedMs = context.Events.Now.MsSince(began);
    }
}

/// <summary>
/// A fault at its call. Setting the result of <paramref name="Release"/> lets the call go on.
/// </summary>
internal sealed record ActiveFault(AtCall Fault, ObservedCall Call, TaskCompletionSource<ProxyAction> Release)
{
    public long? LastedMs { get; set; }
}
