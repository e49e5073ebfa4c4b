using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;
using Steps = System.Collections.Generic.List<Testbed.Models.Checking.Transition<
    Testbed.Models.Replication.ReplicationState, Testbed.Models.Replication.LogElectionStep>>;

namespace Testbed.Models.Replication;

/// <summary>
/// Extends the replication model to crashes of all replicas that could lead. The controller then compares the
/// logs, and the given rule elects one.
/// </summary>
/// <remarks>
/// The hard cases need five leader epochs, which is too many for <see cref="ReplicationSpecification"/>. That
/// model shows that delayed messages do no harm, so each broker here knows the controller's decisions at
/// once. A run ends with the election that loses a committed record.
/// </remarks>
internal sealed class LogElectionSpecification(ReplicationBounds bounds, LogElectionRule rule)
    : ISpecification<ReplicationState, LogElectionStep>
{
    private static readonly ReplicaSet All = ReplicaSet.First(ReplicationBounds.Replicas);

    private readonly ReplicationElections _elections = new(bounds);
    private readonly ReplicationEncoding _encoding = new();

    /// <summary>Each subset of the replicas may respond in time, in each order.</summary>
    private readonly List<NodeId[]> _responders =
    [
        .. from order in Permutations.Of(ReplicationBounds.Replicas)
           from count in Enumerable.Range(1, order.Length)
           select order.Take(count).Select(static it => new NodeId(it)).ToArray(),
    ];

    public ReplicationState Start { get; } = new ReplicationSpecification(bounds, new()).Start;

    public void AddSteps(ReplicationState state, Steps steps)
    {
        var partition = state.Partition;
        if (partition.Leader == NodeId.None)
        {
            Decide("finds an eligible replica", state, NodeId.None, isr: default, steps);
            _responders.ForEach(responders => Compare(state, responders, steps));
        }
        else
        {
            Lead(state, partition.Leader, steps);
        }
        foreach (var id in bounds.Nodes)
        {
            if (partition.Leader != NodeId.None && partition.Leader != id)
            {
                Follow(state, id, steps);
            }
            if (partition.Isr.Has(id))
            {
                Decide("leaves the ISR", state, id, partition.Isr.Without(id), steps);
            }
            if (state.Crashes != bounds.Crashes)
            {
                Crash(bounds.Crashes is null ? state : state with { Crashes = state.Crashes + 1 }, id, steps);
            }
        }
    }

    public string? Judge(ReplicationState state) => ReplicationPromises.Judge(state, bounds);

    public string? Judge(ReplicationState before, LogElectionStep step, ReplicationState after)
    {
        if (step.Choice is not { } choice)
        {
            return null;
        }
        if (choice.Leader == NodeId.None)
        {
            return "all replicas have responded, and none is elected";
        }
        var (committed, partition) = (before.Committed, before.Partition);
        var kept = before[choice.Leader].Log.CommonEnd(committed);
        if (choice.LossStart is not null && partition.Doubted != partition.Lossy)
        {
            return "a loss is reported, although a replica is known to have all committed records";
        }
        return kept == committed.End ? null
            : !(choice.LossStart <= kept) ? $"the committed record {kept} is lost without a report"
            : bounds.Nodes.Any(id => partition.Doubted.Has(id) && before[id].Log.CommonEnd(committed) > kept)
                ? $"the committed record {kept} is lost, although a replica that could lead has kept it"
            : null;
    }

    public int Encode(ReplicationState state, Span<byte> bytes) => _encoding.Encode(state, bytes);

    private static void Add(Steps steps, string words, NodeId id, ReplicationState after) =>
        steps.Add(new(new(id, words, after), after));

    private void Lead(ReplicationState state, NodeId id, Steps steps)
    {
        var (node, partition) = (state[id], state.Partition);
        if (bounds.HasRoom(node.Log))
        {
            var longer = node with { Log = node.Log.Append(partition.LeaderEpoch) };
            Add(steps, "appends a record", id, state.With(id, longer));
        }
        var end = bounds.Nodes.Where(partition.Isr.Has)
            .Min(it => node.Log.StartsWith(state[it].Log) ? state[it].Log.End : Offset.Zero);
        if (end > node.HighWatermark && partition.Isr.Count >= bounds.MinInSync)
        {
            var known = end > state.Committed.End ? state with { Committed = node.Log.Truncate(end) } : state;
            Add(steps, "commits", id, known.With(id, node with { HighWatermark = end }));
        }
    }

    private void Follow(ReplicationState state, NodeId id, Steps steps)
    {
        var (node, partition) = (state[id], state.Partition);
        var leader = state[partition.Leader];
        var common = leader.Log.CommonEnd(node.Log);
        var log = leader.Log.Truncate(common < node.Log.End ? common : common + 1);
        var known = Offset.Max(node.HighWatermark, Offset.Min(leader.HighWatermark, common));
        Add(steps, "fetches", id, state.With(id, node with { Log = log, HighWatermark = known }));

        var epochStart = leader.Log.UpTo(new LeaderEpoch(partition.LeaderEpoch.Value - 1)).End;
        if (!partition.Isr.Has(id) && common == node.Log.End
            && common >= Offset.Max(leader.HighWatermark, epochStart))
        {
            Decide("joins the ISR", state, id, partition.Isr.With(id), steps);
        }
    }

    /// <summary>A broker can vouch for its log only if no committed record has gone from it.</summary>
    private void Crash(ReplicationState state, NodeId id, Steps steps)
    {
        var (node, partition) = (state[id], state.Partition);
        var crashed = default(ReplicaSet).With(id);
        var isDoubted = partition.Isr.Union(partition.Eligible).Union(partition.Doubted).Has(id);
        var doubted = isDoubted ? partition with { Doubted = partition.Doubted.With(id) } : partition;
        var lossy = isDoubted ? doubted with { Lossy = partition.Lossy.With(id) } : partition;
        for (var end = Offset.Zero; end <= node.Log.End; end += 1)
        {
            var hit = state.With(id, node with
            {
                Log = node.Log.Truncate(end),
                HighWatermark = Offset.Min(node.HighWatermark, end),
            });
            var isr = partition.Isr.Without(id);
            Decide("crashes", hit with { Partition = lossy }, id, isr, steps, crashed);
            if (isDoubted && end >= node.Log.CommonEnd(state.Committed))
            {
                Decide("crashes after a sync", hit with { Partition = doubted }, id, isr, steps, crashed);
            }
        }
    }

    /// <summary>Where the leader goes, all other brokers may be down too.</summary>
    private void Decide(
        string words,
        ReplicationState state,
        NodeId id,
        ReplicaSet isr,
        Steps steps,
        ReplicaSet crashed = default)
    {
        var outcomes = _elections.Next(state, isr, crashed);
        if (!isr.Has(state.Partition.Leader))
        {
            outcomes.AddRange(_elections.Next(state with { Fenced = All }, isr: default, crashed));
        }
        foreach (var next in outcomes)
        {
            var decided =
                next.Leader == NodeId.None ? next : next with { Doubted = default, Lossy = default };
            Add(steps, words, id, state with { Partition = decided });
        }
    }

    /// <summary>An eligible replica that responds is elected without a comparison.</summary>
    private void Compare(ReplicationState state, NodeId[] responders, Steps steps)
    {
        var partition = state.Partition;
        if (responders.Any(partition.Eligible.Has))
        {
            return;
        }
        var choice = rule(state, responders);
        if (choice.Leader == NodeId.None && responders.Length < All.Count)
        {
            return;
        }
        var isr = choice.Leader == NodeId.None ? default : default(ReplicaSet).With(choice.Leader);
        var eligible =
            choice.LossStart is null && isr.Count < bounds.MinInSync ? partition.Eligible : default;
        var epoch = new LeaderEpoch(partition.LeaderEpoch.Value + 1);
        var led = state with { Partition = new(choice.Leader, epoch, 0, isr, eligible) };
        var goesOn = isr.Count > 0 && bounds.HasRoom(led.Partition)
            && state[choice.Leader].Log.StartsWith(state.Committed);
        var step = new LogElectionStep(choice.Leader, "is elected by its log", led) { Choice = choice };
        steps.Add(new(step, goesOn ? led : Start));
    }
}

/// <summary>Elects a leader by the logs of the replicas that have responded within the timeout.</summary>
internal delegate LogChoice LogElectionRule(ReplicationState state, IReadOnlyList<NodeId> responders);

/// <param name="Leader">None if the controller waits for more replicas.</param>
/// <param name="LossStart">The offset from which records are reported as possibly lost, or null.</param>
internal sealed record LogChoice(NodeId Leader, Offset? LossStart);

/// <summary>One step of <see cref="LogElectionSpecification"/>.</summary>
/// <param name="Node">The broker that acts, or None for the controller.</param>
/// <param name="Words">What it does.</param>
/// <param name="After">The result.</param>
internal readonly record struct LogElectionStep(NodeId Node, string Words, ReplicationState After)
{
    /// <summary>Set if the step is an election by logs.</summary>
    public LogChoice? Choice { get; init; }

    public override string ToString() =>
        $"{(Node == NodeId.None ? "the controller" : $"node {Node}")} {Words}: "
        + $"leader {After.Partition.Leader}, ISR {After.Partition.Isr}, "
        + $"logs {string.Join(' ', After.Nodes.Select(static it => EpochsOf(it.Log)))}";

    private static string EpochsOf(QuorumModelLog log) =>
        $"[{string.Join(' ', Enumerable.Range(0, (int)log.End.Value).Select(it => log.EpochAt(new(it))))}]";
}
