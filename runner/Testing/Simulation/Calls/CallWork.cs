using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// Finds signs of work that the Kafka clients do not show: HTTP calls, database commits and slow starts. A
/// service may show these signs forever, so <see cref="Runs.QuietCheck"/> waits only a limited time.
/// </summary>
internal sealed class CallWork(World world, FailingCalls failing, IReadOnlyList<IRunService> services)
{
    /// <summary>How long these signs count after all other work has ended.</summary>
    public const long DoubtMs = 120_000;

    private const int RepeatsMax = 3;    // further equal calls are polling
    private const long ShortCallMs = 1_000;
    private const long StartMs = 30_000;    // a working program that has no consumer by then may need none

    private readonly List<ServiceCall> _open = [];
    private readonly Dictionary<(int Node, string Words, string Result), int> _repeats = [];
    private readonly Dictionary<string, int> _pollers = [];    // the most consumers of a start, by service
    private readonly HashSet<string> _inputTopics = [];
    private readonly HashSet<string> _readTopics = [];
    private readonly HashSet<(int Node, string Words)> _failed = [];    // until a retry
    private readonly HashSet<int> _hasRead = [];    // the nodes whose next empty result may be for a record
    private readonly Dictionary<TopicPartition, long> _inTransactions = [];
    private int _inputCount;    // the records and HTTP requests that the test has sent

    /// <summary>When the last call ended that was not polling.</summary>
    public Instant ActiveAt { get; private set; }

    /// <summary>True if a call waits for its result or retry, or a service seems to be starting.</summary>
    public bool IsPending =>
        _failed.Count > 0
        || _open.Exists(call => call.Host.Calls.IsLive && world.Now.MsSince(call.BeganAt) > ShortCallMs)
        || services.Any(service => service.IsRunning && IsStarting(service.Host!));

    /// <summary>Whether a call of the node has failed, and no retry has worked.</summary>
    public bool HasFailed(int node) => _failed.Any(one => one.Node == node);

    public long TransactedEndOf(TopicPartition partition) => _inTransactions.GetValueOrDefault(partition);

    /// <summary>A consumer does not learn of the offsets that a transaction commits.</summary>
    public void OnTransaction(SortedDictionary<TopicPartition, OffsetAndMetadata> offsets)
    {
        foreach (var (partition, next) in offsets)
        {
            _inTransactions[partition] =
                Math.Max(_inTransactions.GetValueOrDefault(partition), next.Offset.Value);
        }
    }

    public void OnInput(string topic)
    {
        _inputTopics.Add(topic);
        _inputCount++;
    }

    public void OnFirstPoll(ProcessHost host) =>
        _pollers[host.Name] = Math.Max(_pollers.GetValueOrDefault(host.Name), host.Calls.Consumers.Count);

    public void OnBegun(ServiceCall call)
    {
        _inputCount += call.Host.Calls.IsOfTest ? 1 : 0;
        if (call.Kind == ServiceCallKind.Consume)
        {
            _readTopics.Add(call.Target);
            _hasRead.Add(call.Node);
        }
        else if (call.Kind is ServiceCallKind.Http or ServiceCallKind.HttpServe
            or ServiceCallKind.DatabaseCommit or ServiceCallKind.Fake || call.Server is not null)
        {
            _open.Add(call);
        }
    }

    /// <summary>Equal writes may each serve another input, so they count as polling later.</summary>
    public void OnEnded(ServiceCall call, string result)
    {
        var hasTimedOut = call is { Kind: ServiceCallKind.Produce, Entry.Written: null } && result is not "";
        var isCutOff = call.Server is not null && result == ServiceCall.NoResponse;
        if (call.Failure is not null || isCutOff || (hasTimedOut && failing.HasTroubled(call.Node)))
        {
            _failed.Add((call.Node, call.Words));
        }
        else if (_failed.RemoveWhere(one => one.Words == call.Words) > 0)
        {
            ActiveAt = world.Now;
        }
        if (call.Failure is not null)
        {
            failing.OnTrouble(call.Node, 0);    // a request without an answer fails only now
        }
        if (_open.Remove(call))
        {
            var key = (call.Node, call.Words, result);
            var count = _repeats[key] = _repeats.GetValueOrDefault(key) + 1;
            var isRead = call.Target.Split(' ')[0] is "GET" or "HEAD"
                || call.Access is { Writes.Count: 0 } || result == ServiceCall.NothingFound;
            call.Entry?.IsIdlePoll = count > RepeatsMax && result == ServiceCall.NothingFound
                && !_hasRead.Remove(call.Node);
            ActiveAt = count <= RepeatsMax + (isRead ? 0 : _inputCount) ? world.Now : ActiveAt;
        }
    }

    private bool IsStarting(ProcessHost host)
    {
        var (calls, isProgram) = (host.Calls, host.Process.Entry is not null);
        var isLikely = calls.PollerCount < _pollers.GetValueOrDefault(host.Name)
            || !_readTopics.IsSupersetOf(_inputTopics)
            || (isProgram && !calls.HasCalled);
        var limitMs = isLikely ? DoubtMs : isProgram && calls.PollerCount == 0 ? StartMs : 0;
        return world.Now.MsSince(calls.StartedAt) < limitMs;
    }
}
