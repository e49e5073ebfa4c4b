using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// Observes the calls of one start of a service. Writes them to the journal, and lets faults hit them.
/// </summary>
internal sealed class ServiceCalls(ProcessHost host)
{
    private CallSituation _previous;
    private ServiceCall? _unended;    // the last call, until it ends
    private Instant _previousAt;    // when the last call began or ended

    public Instant StartedAt { get; } = host.World.Now;

    /// <summary>The consumers that have called Consume and are not closed.</summary>
    public List<IPollingConsumer> Consumers { get; } = [];

    /// <summary>The number of consumers that have called Consume, including the closed ones.</summary>
    public int PollerCount { get; set; }

    public bool HasCalled => _previous != default || PollerCount > 0;

    /// <summary>Not null if all commits fail until the process has ended.</summary>
    public DueFailure? LastCommitsFailure { get; set; }

    public RecentReads Reads { get; } = new();

    public ClientFailures Failures { get; } = new();

    public bool IsOfTest => host.Process.Shard.Id.Node.Value == AtCall.TestNode;

    /// <summary>False for the test, and for Testbed's own services, such as a connector.</summary>
    public bool IsOfUser
    {
        get => field && !IsOfTest && host.Process.Shard.Id.Node.Value >= ScenarioPlan.FirstMachine;
        set;
    } = true;

    public bool IsLive => host.Process is { IsOver: false, IsAlive: true };

    /// <summary>Call on a fiber just before the effect. Never returns if a fault kills the service.</summary>
    /// <inheritdoc cref="ServiceCall" path="/param"/>
    public ServiceCall Begin(ServiceCallKind kind, string target, string words) =>
        Begin(new ServiceCall(host, kind, target, words));

    public ServiceCall Begin(ServiceCall call)
    {
        if (!IsObserved(call))
        {
            return call;
        }

        if (call.Kind is ServiceCallKind.Consume or ServiceCallKind.HttpServe)
        {
            Fiber.Current?.Work = new WorkStart(call.BeganAt, IsInput: true);
        }

        // A wait or an overlap between two calls reveals a branch even in code that is not rewritten.
        var hasWaited = call.Kind is not (ServiceCallKind.Consume or ServiceCallKind.HttpServe)
            && call.BeganAt.MsSince(_previousAt) > 0;
        call.Overlaps = _unended is not null;
        var pace = (hasWaited ? 1 : 0) + (call.Overlaps ? 2 : 0);
        _unended = call.Kind == ServiceCallKind.NextConsume ? null : call;
        call.Situation = _previous = _previous.Then(call, pace);
        call.Branches = [.. host.Process.Branches];
        host.Process.Branches.Clear();
        call.Reached = host.Parts.Get<Expectations>().TakeReached();
        call.Cause = Reads.CauseOf(call.Kind, call.Words, call.Place);
        host.Aimed.Before(call);
        _previousAt = host.World.Now;
        host.Journal.OnBegun(call);
        host.Work.OnBegun(call);
        return call;
    }

    public void End(ServiceCall call, string result)
    {
        if (IsObserved(call))
        {
            _unended = _unended == call ? null : _unended;
            Fiber.Current?.Trail?.OnCall(call.Words);
            host.Journal.OnEnded(call, result);
            host.Work.OnEnded(call, result);
            host.Aimed.After(call);
            _previousAt = host.World.Now;
        }
    }

    /// <summary>Observes a blocking call that throws if it fails.</summary>
    public void Run(ServiceCall call, Action effect)
    {
        Begin(call);
        try
        {
            effect();
        }
        catch (Exception error) when (IsLive)
        {
            call.End(KafkaWords.Failure(error));
            throw;
        }
        call.End();
    }

    /// <inheritdoc cref="Run(ServiceCall, Action)"/>
    public void Run(ServiceCallKind kind, string target, string words, Action effect) =>
        Run(new ServiceCall(host, kind, target, words), effect);

    /// <summary>Drops the query and the ids from a URL, so that calls of one route count together.</summary>
    public static string Route(string url) => string.Join('/', url.Split('?')[0].Split('/').Select(
        static (part, index) => index > 0 && part.Any(char.IsAsciiDigit) ? "*" : part));

    private bool IsObserved(ServiceCall call) => IsLive
        && (IsOfTest ? call.Kind == ServiceCallKind.Http : call.Node >= ScenarioPlan.FirstMachine);
}
