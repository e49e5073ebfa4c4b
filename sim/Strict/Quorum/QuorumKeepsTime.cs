using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Node.Quorum;
using Testbed.Node.Serving;
using Testbed.Sim.Clusters;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// Checks what follows from controller.quorum.fetch.timeout.ms. A leader without fetches from a majority
/// resigns, a follower gives up a silent leader, and a node with a live leader grants no pre-vote (KIP-996).
/// A new leader reports no high watermark before it knows the current one.
/// </summary>
internal sealed class QuorumKeepsTime(Cluster cluster, Disturbances disturbances, DiskRefusals disks)
    : IOracle
{
    public const string PromiseId = "K16";

    private const long SlackMs = 300;

    private readonly Dictionary<NodeId, Instant> _roleSince = [];
    private readonly Dictionary<NodeId, (LeaderEpoch Epoch, int Incarnation)> _leaders = [];
    private readonly Dictionary<(NodeId Leader, NodeId Voter), Instant> _fetchedAt = [];

    // A leader counts the fetches of a restarted voter only after it has admitted the new process.
    private readonly Dictionary<(NodeId Leader, NodeId Voter), string?> _admitted = [];
    private readonly Dictionary<(NodeId Leader, NodeId Voter), Instant> _countedAt = [];

    // An observer's fetch admits no process, so the first fetch of a new voter may wait for a probe too.
    private readonly HashSet<Exchange> _ofObservers = [];

    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is QuorumRoleChanged change && !world.Damage.IsInMetadata)
        {
            CheckResignation(cluster.Machine(node.Value), change);
        }

        // Installing a snapshot truncates the log, and starts the follower's timeout anew.
        if (happened is QuorumRoleChanged or QuorumStateRead or QuorumStateSaved
            or LogTruncated { Partition.Topic: MetadataQuorum.Topic })
        {
            _roleSince[node] = time;
        }
    }

    public void OnRequest(ServedCall call)
    {
        var epoch = call.Request switch
        {
            FetchRequest { Topics: [{ Partitions: [var part] }] } => part.CurrentLeaderEpoch,
            FetchSnapshotRequest { Topics: [{ Partitions: [var part] }] } => part.CurrentLeaderEpoch,
            _ => -1,
        };
        if (call.Exchange.Policy.IsOfController && epoch == _leaders.GetValueOrDefault(call.Node).Epoch.Value)
        {
            var key = (call.Node, call.Sender);
            _fetchedAt[key] = call.BeganAt;
            if (!cluster.Oracles.Quorum.Model.VotersOf(call.Node).Contains(call.Sender))
            {
                _ofObservers.Add(call.Exchange);
            }
            if (_admitted.GetValueOrDefault(key) == call.Exchange.Head.ClientId)
            {
                _countedAt[key] = call.BeganAt;
            }
        }
    }

    public void OnResponse(ServedCall call, IResponse response)
    {
        if (call is { Api: ApiKey.Fetch or ApiKey.FetchSnapshot, Exchange.Policy.IsOfController: true })
        {
            OnFetchServed(call);
        }

        // A stopped replica answers without an epoch.
        if (response is FetchResponse { Responses: [{ Partitions: [{ CurrentLeader.LeaderEpoch: < 0 }] }] }
            && call is { Errors: [ErrorCode.KafkaStorageError], Exchange.Policy.IsOfController: true }
            && call.Server.Running is { Metadata.Problem: null, Quorum: { Voters.Count: > 1 } quorum }
            && quorum.Leader == call.Node && !disks.HasFailedOnThisMount(call.Node))
        {
            Fail(call.Node, "the leader has stopped without resigning");
        }
        if (response is FetchResponse { Responses: [{ Partitions: [{ HighWatermark: >= 0 and var told }] }] }
            && call is { Request: FetchRequest { Topics: [{ Partitions: [var asked] }] }, Errors: [] }
            && call.Exchange.Policy.IsOfController && cluster.Has(call.Sender) && told < asked.HighWatermark)
        {
            Fail(call.Node, $"the leader lowers the high watermark of node {call.Sender} to {told}");
        }
        if (response is VoteResponse { Topics: [{ Partitions: [{ VoteGranted: true }] }] }
            && call.Request is VoteRequest { Topics: [{ Partitions: [{ PreVote: true }] }] }
            && HasLiveLeader(call.Server) && call.BeganAt == cluster.World.Now)
        {
            Fail(call.Node, $"the node grants a pre-vote to node {call.Sender} despite a live leader");
        }
    }

    public void Look()
    {
        foreach (var machine in cluster.Machines)
        {
            var (id, now) = (machine.Node.Id, cluster.World.Now);
            var excuse = Excuse.Setting.If(!disturbances.IsTimely)
                .Or(Excuse.Fault.If(disturbances.WasTroubled(id, now)));
            if (!HasLiveLeader(machine) || !cluster.World.Promises.Judges(PromiseId, excuse))
            {
                continue;
            }
            var leader = machine.Running!.Quorum!.Leader;
            var heardAt =
                leader == id
                    ? ReachedByMajority(machine, _fetchedAt)
                    : cluster.World.Network.ReachedAt(id, leader);
            var limitMs = TimeoutMs(machine) * 3 / 2 + SlackMs;
            if (now.MsSince(Instant.Max(heardAt, _roleSince[id])) > limitMs && !IsChangingRole(machine))
            {
                Fail(id, $"the node counts on leader {leader}, without contact since {heardAt}");
            }
        }
    }

    /// <summary>
    /// The first fetch of a process may wait for a probe, and then counts late. So may a later one, if the
    /// leader has applied an older registration since. Only that wait is as long as the probe's timeout.
    /// </summary>
    private void OnFetchServed(ServedCall call)
    {
        var (key, process) = ((call.Node, call.Sender), call.Exchange.Head.ClientId);
        var probeMs = call.Server.Setting("controller.quorum.request.timeout.ms", 2_000) / 2;
        var hasAwaitedProbe = cluster.World.Now.MsSince(call.BeganAt) >= probeMs;
        if (!_ofObservers.Remove(call.Exchange) && call.Errors.Count == 0
            && (_admitted.GetValueOrDefault(key) != process || hasAwaitedProbe))
        {
            _admitted[key] = process;
            _fetchedAt[key] = cluster.World.Now;
        }
    }

    private void CheckResignation(BrokerMachine machine, QuorumRoleChanged change)
    {
        var (id, now) = (machine.Node.Id, cluster.World.Now);
        if (change.Role == RaftRole.Leader)
        {
            _leaders[id] = (change.Epoch, machine.Node.Incarnation);
        }
        else if (_leaders.Remove(id, out var led) && led == (change.Epoch, machine.Node.Incarnation)
            && !machine.IsStopping && cluster.Oracles.Quorum.Model.VotersOf(id).Contains(id)
            && ReachedByMajority(machine, _countedAt).PlusMs(TimeoutMs(machine)) > now
            && disturbances.IsTimely && !disturbances.WasTroubled(id, now))
        {
            Fail(id, "the leader resigns, although a majority fetches from it");
        }
    }

    private static long TimeoutMs(BrokerMachine machine) =>
        machine.Setting("controller.quorum.fetch.timeout.ms", 2_000);

    private static bool HasLiveLeader(BrokerMachine machine) =>
        machine.Running?.Quorum is { LiveLeader.Value: >= 0 };

    private static bool IsChangingRole(BrokerMachine machine) =>
        machine.Running!.Metadata.Epoch != machine.Running.Quorum!.Epoch;

    private Instant ReachedByMajority(BrokerMachine leader, Dictionary<(NodeId, NodeId), Instant> times)
    {
        var (id, voters) = (leader.Node.Id, cluster.Oracles.Quorum.Model.VotersOf(leader.Node.Id));
        var now = cluster.World.Now;
        return voters.Select(voter => voter == id ? now : times.GetValueOrDefault((id, voter)))
            .OrderDescending().ElementAt(voters.Count / 2);
    }

    private void Fail(NodeId node, string words) =>
        cluster.World.Fail(new BrokenPromise(PromiseId, words), node);
}
