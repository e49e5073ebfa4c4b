using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>Writes down the calls, rebalances and faults of a run in plain words, and counts them.</summary>
internal sealed class RunJournal(
    World world, Plan plan, IReadOnlyList<IRunService> services, SecretFilter secrets) : IOracle
{
    private const int EntriesMax = 50_000;    // beyond this, the older half of the calls is dropped
    private const int ExceptionLengthMax = 200;
    private const long NearMs = 1_000;        // a random fault meets the calls within this time
    private const long SlowJoinMs = 4_000;
    private const int ReadsPerInputMax = 5;    // more records come from a service that never stops writing

    private readonly List<JournalEntry> _entries = [];
    private readonly List<CallValues> _values = [];
    private readonly HashSet<(string Group, string Place)> _read = [];
    private readonly HashSet<(string Group, TopicPartition Partition)> _assigned = [];
    private readonly Dictionary<string, Instant> _assignedAt = [];    // by group
    private readonly Dictionary<int, Instant> _killedAt = [];         // by node
    private readonly List<Instant> _unmetFaults = [];    // when the random faults began that met no call yet
    private Instant? _calledAt;
    private int _count;

    public IReadOnlyList<JournalEntry> Entries => _entries;

    /// <summary>The data of the calls among the entries, in the same order.</summary>
    public IReadOnlyList<CallValues> Values => _values;

    /// <summary>The places of the stored inputs of the test.</summary>
    public List<string> Inputs { get; } = [];

    /// <summary>The places of the records that a failed assertion names.</summary>
    public List<string> Followed { get; } = [];

    /// <summary>The inputs that a failed assertion names, also those that are no records.</summary>
    public List<FollowedInput> FollowedInputs { get; } = [];

    /// <summary>The number of inputs that are not stored yet.</summary>
    public int UnstoredCount { get; set; }

    public IEnumerable<string> UnreadInputs => Inputs.Except(_read.Select(static one => one.Place));

    /// <summary>When a service last got further through the inputs and their results.</summary>
    public Instant ProgressedAt { get; private set; }

    public RunTally Tally { get; } = new();

    AppendEvents IOracle.Reads => AppendEvents.None;

    private Instant Now => world.Now;

    public string NameOf(int node) => node switch
    {
        AtCall.TestNode => "the test",
        < ScenarioPlan.FirstMachine => $"broker {node}",
        _ => services.ElementAtOrDefault(node - ScenarioPlan.FirstMachine)?.Name ?? "an unused machine",
    };

    /// <summary>Adds a sentence with the service as its subject, unless the service has ended.</summary>
    public JournalEntry? Add(ProcessHost host, EntryKind kind, string words) => host.Calls.IsLive
        ? Add(host.Process.Shard.Id.Node.Value, kind, $"{host.Name} {words}")
        : null;

    public void OnBegun(ServiceCall call)
    {
        Tally.FaultsAtWork += _unmetFaults.Count(began => Now.MsSince(began) <= NearMs);
        _unmetFaults.Clear();
        _calledAt = Now;
        var isPlainCommand = call is { Kind: ServiceCallKind.DatabaseCommand, Failure: null };
        if (call.Kind != ServiceCallKind.NextConsume && !isPlainCommand)
        {
            var kind = call.Kind == ServiceCallKind.Consume ? EntryKind.Read : EntryKind.Call;
            if (call.Kind is ServiceCallKind.Http or ServiceCallKind.HttpServe)
            {
                secrets.AddStart(call.Body);
            }
            call.Entry = Add(call.Node, kind, $"{call.Host.Name} {call.Words}", call.Cause);
            (call.Entry.Action, call.Entry.Result) = (call.Words, null);
            call.Entry.Values = call.Access?.Values ?? "";
            call.Entry.MarksOffsets = call.Kind
                is ServiceCallKind.Commit or ServiceCallKind.StoreOffset or ServiceCallKind.SendOffsets;
            if (!call.Entry.MarksOffsets)
            {
                _values.Add(call.Values = new CallValues(call));
            }
        }
    }

    public void OnEnded(ServiceCall call, string result)
    {
        var tookMs = Now.MsSince(call.BeganAt);
        var how = (call.NeedsRetry ? " on its client's retry" : "")
            + (tookMs < NearMs ? "" : $", after {CallWords.Time(tookMs)}");
        call.Entry?.Result = (result is "" && how is not "" ? "done" : result) + how;
        call.Entry?.AnsweredAt = call.Kind == ServiceCallKind.Http ? Now : null;
        call.Values?.LastNumber = _count;
    }

    /// <summary>Returns true if the group has read the record before.</summary>
    public bool CountRead(string group, ToldRecord record)
    {
        var isAgain = !_read.Add((group, record.Place));
        Tally.Redeliveries += isAgain ? 1 : 0;
        ProgressedAt = isAgain || _read.Count > ReadsPerInputMax * Inputs.Count ? ProgressedAt : Now;
        return isAgain;
    }

    /// <summary>
    /// Tells what a server has done by itself. The story treats it as it treats a rebalance.
    /// </summary>
    public void OnServerEvent(string words) => Add(AtCall.TestNode, EntryKind.Group, words);

    public void OnRevoked(ProcessHost host, IReadOnlyList<TopicPartition> partitions, bool isLost)
    {
        if (partitions.Count > 0)
        {
            var verb = isLost ? "noticed that its group had dropped it, and lost" : "gave up";
            Add(host, EntryKind.Group, $"{verb} {CallWords.List(partitions)}");
        }
    }

    public void OnAssigned(
        ProcessHost host, GroupOptions group, IReadOnlyList<TopicPartition> partitions, bool isFirst)
    {
        if (partitions.Count == 0)
        {
            return;
        }

        // The members of a group get the assignments of one rebalance at about the same time.
        var isMoved = partitions.Count(one => _assigned.Add((group.GroupId, one))) < partitions.Count;
        Tally.Rebalances += isMoved && Now.MsSince(_assignedAt[group.GroupId]) > NearMs ? 1 : 0;
        _assignedAt[group.GroupId] = Now;
        var hasWaited = isFirst && Now.MsSince(host.Calls.StartedAt) > SlowJoinMs
            && _killedAt.TryGetValue(host.Process.Shard.Id.Node.Value, out var killedAt)
            && Math.Abs(Now.MsSince(killedAt) - group.SessionTimeoutMs) <= group.HeartbeatIntervalMs + NearMs;
        var why = $", once its old session had timed out ({CallWords.Time(group.SessionTimeoutMs)})";
        Add(host, EntryKind.Group, $"was assigned {CallWords.List(partitions)}{(hasWaited ? why : "")}");
    }

    public JournalEntry OnAimed(AtCall fault, ServiceCall call)
    {
        Tally.Faults++;
        Tally.FaultsAtWork++;
        Tally.Gaps.OnFault(call);
        Tally.Deployments += fault.Effect == CallEffect.Deploy ? 1 : 0;
        Tally.LostResponses += fault.Effect == CallEffect.LoseResponse ? 1 : 0;
        var words = fault is { Effect: CallEffect.Fail, Repeats: 0 } && call.Access is { MayFailInPart: true }
            ? $"the call failed when {call.Host.Name} {call.Words}"
            : FaultWords.Of(fault, call.Host.Name, call.Words, call.Server?.Name);
        return Add(call.Node, EntryKind.Fault, words, call.Cause);
    }

    /// <summary>Adds a sentence that the story tells together with the latest fault.</summary>
    public void OnAftermath(int node, string words)
    {
        var entry = Add(node, EntryKind.Call, words);
        _entries.FindLast(static one => one.Kind == EntryKind.Fault)?.Rivals.Add(entry);
    }

    /// <summary>Tells a call of <see cref="ClusterTroubles"/>.</summary>
    public void OnTrouble(string words) => Add(AtCall.TestNode, EntryKind.Fault, $"the test {words}");

    /// <summary>A new topic with the name of a deleted one has other records at the same offsets.</summary>
    public void ForgetReads(string topic)
    {
        _read.RemoveWhere(one => IsOfTopic(one.Place));
        Inputs.RemoveAll(IsOfTopic);

        bool IsOfTopic(string place) => place[..place.LastIndexOf('-')] == topic;
    }

    public void OnStarted(ProcessHost host, bool isAgain) =>
        Add(host, EntryKind.Start, isAgain ? "started again" : "started");

    /// <summary>Tells that the service has returned, or has thrown this exception.</summary>
    public void OnExit(ProcessHost host, Exception? error) => Add(
        host,
        EntryKind.End,
        error is null
            ? "returned"
            : $"threw {error.GetType().Name}: {CallWords.Short(error.Message, ExceptionLengthMax)}");

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is FaultBegan began)
        {
            var fault = plan.Faults.FirstOrDefault(one => one.Id == began.Fault);
            fault = fault?.Kind == began.Kind ? fault : fault?.Companion;
            if (fault is { Companion: null } and not HeldThread)
            {
                OnRandomFault(fault);
            }
        }
        else if (happened is NodeCrashed && node.Value >= ScenarioPlan.FirstMachine)
        {
            var told = _entries.FindLast(entry => entry.Node == node.Value);
            var kind = told?.Time == time ? told.Kind : EntryKind.Call;
            _killedAt[node.Value] = time;
            Tally.Crashes += kind == EntryKind.End ? 0 : 1;
            if (kind is not (EntryKind.Fault or EntryKind.End))
            {
                Add(node.Value, EntryKind.End, $"{NameOf(node.Value)} was killed");
            }
        }
    }

    private void OnRandomFault(Fault fault)
    {
        Tally.Faults++;
        if (_calledAt?.PlusMs(NearMs) >= Now)
        {
            Tally.FaultsAtWork++;
        }
        else
        {
            _unmetFaults.Add(Now);
        }
        Add(fault.Nodes.Max(), EntryKind.Fault, FaultWords.Of(fault, NameOf));
    }

    public JournalEntry Add(int node, EntryKind kind, string words, ToldRecord? cause = null)
    {
        if (_entries.Count == EntriesMax)
        {
            var faults = _entries[..(EntriesMax / 2)].FindAll(static one => one.Kind == EntryKind.Fault);
            _entries.RemoveRange(0, EntriesMax / 2);
            _values.RemoveAll(one => one.Entry.Number < _entries[0].Number);
            _entries.InsertRange(0, faults);
        }
        _entries.Add(new JournalEntry(Now, node, kind, words) { Number = ++_count, Cause = cause });
        world.Trace.Remark(new NodeId(node), new JournalNoted(_count, words) { Secrets = secrets });
        return _entries[^1];
    }
}
