using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Decides which calls fail without their effect, and remembers whom that has troubled.</summary>
internal sealed class FailingCalls(World world, AimedFaults aimed, RunTally tally)
{
    // A failure takes a growing time, so that a retry loop without a pause stays cheap.
    private const long FirstFailureMs = 5;
    private const long FailureMsMax = 2_000;

    private readonly List<Rule> _rules = [];
    private readonly Dictionary<int, Instant> _troubleEnds = [];    // by node

    /// <summary>The end of the last failure, outage, slow call or deployment; null without one.</summary>
    public Instant? EndsAt { get; private set; }

    /// <summary>Whether such a fault lasts, or may still have consequences.</summary>
    public bool IsRecent => Now < EndsAt?.PlusMs(CallWork.DoubtMs);

    /// <summary>Like <see cref="IsRecent"/>, for faults of any kind, such as a cut network.</summary>
    public bool IsAnyFaultRecent => tally.Faults > 0 && Now < aimed.AllEndAt.PlusMs(CallWork.DoubtMs);

    private Instant Now => world.Now;

    /// <summary>Like <see cref="IsRecent"/>, for the faults that have hit this node.</summary>
    public bool HasTroubled(int node) =>
        _troubleEnds.TryGetValue(node, out var end) && Now < end.PlusMs(CallWork.DoubtMs);

    public void OnTrouble(int node, long forMs)
    {
        _troubleEnds[node] = Instant.Max(_troubleEnds.GetValueOrDefault(node), Now.PlusMs(forMs));
        EndsAt = Instant.Max(EndsAt ?? Now, Now.PlusMs(forMs));
    }

    /// <summary>Begins a fault with the effect fail or outage.</summary>
    public void Add(AtCall fault) => _rules.Add(new Rule(fault, Now.PlusMs(fault.ForMs)));

    /// <summary>Marks the call if it must fail.</summary>
    public void Apply(ServiceCall call)
    {
        if (call.MayFail && (AtCall.IsToDependency(call.Kind)
            || call.Kind is ServiceCallKind.NextConsume or ServiceCallKind.File))
        {
            call.Failure = Take(call.Node, fault => fault.Effect == CallEffect.Outage
                ? DependencyOf(fault.Call, fault.Target) == DependencyOf(call.Kind, call.Target)
                : (fault.Node, fault.Call, fault.Target) == (call.Node, call.Kind, call.Target));
        }
    }

    /// <summary>Call for each commit of offsets, also an automatic one. Returns null if it works.</summary>
    public DueFailure? OfCommit(ProcessHost host)
    {
        var node = host.Process.Shard.Id.Node.Value;
        return host.Calls.LastCommitsFailure ?? Take(
            node,
            fault => fault.Node == node
                && fault.Call is ServiceCallKind.Commit or ServiceCallKind.StoreOffset);
    }

    /// <summary>Names the server of "GET shop/orders", or the fake of "orders.save".</summary>
    private static string DependencyOf(ServiceCallKind kind, string target) => kind switch
    {
        ServiceCallKind.Http => $"server {target.Split('/')[0].Split(' ')[^1]}",
        ServiceCallKind.Fake => $"fake {target.Split('.')[0]}",
        ServiceCallKind.DatabaseCommit or ServiceCallKind.DatabaseCommand => "database",
        ServiceCallKind.File => "disk",
        _ => "Kafka",
    };

    private DueFailure? Take(int node, Predicate<AtCall> hits)
    {
        _rules.RemoveAll(rule => rule.Fault.Effect == CallEffect.Outage
            ? Now >= rule.EndsAt
            : rule.Count > rule.Fault.Repeats || !aimed.IsOpen);
        if (_rules.Find(rule => hits(rule.Fault)) is not { } found)
        {
            return null;
        }
        found.Count++;
        tally.FailedCalls++;
        var takesMs = Math.Min(FirstFailureMs * found.Count * found.Count, FailureMsMax);
        OnTrouble(node, takesMs);
        return new DueFailure(found.Fault.How, TimeSpan.FromMilliseconds(takesMs));
    }

    private sealed record Rule(AtCall Fault, Instant EndsAt)
    {
        /// <summary>The calls that have failed.</summary>
        public int Count { get; set; }
    }
}

/// <summary>Says how a call must fail, and after what time.</summary>
internal sealed record DueFailure(CallFailure How, TimeSpan After);
