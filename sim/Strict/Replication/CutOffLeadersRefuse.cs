using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// Checks that a leader takes no records once neither a controller nor a follower has been in contact with it
/// for a session timeout, if another replica may have been elected. All times are on the leader's clock.
/// </summary>
internal sealed class CutOffLeadersRefuse(Cluster cluster)
{
    public const string PromiseId = LeadersKeepTheIsr.PromiseId;

    private const long SlackMs = 100;

    private readonly Dictionary<SimShard, Instant> _heartbeatAt = [];
    private readonly Dictionary<(SimShard Leader, int Follower), Instant> _fetchedAt = [];

    // A client may claim a follower's id. The leader may count such a fetch, but need not.
    private readonly Dictionary<(SimShard Leader, int Follower), Instant> _ownFetchAt = [];
    private readonly Dictionary<(SimShard Leader, int Follower), Instant> _silenceEndedAt = [];

    /// <summary>Returns the time since the follower's last fetch at the node, on that node's clock.</summary>
    public long SilentMs(BrokerMachine leader, int follower) =>
        _fetchedAt.TryGetValue((leader.Node.Shard!, follower), out var at)
            ? leader.Node.Shard!.Now.MsSince(at)
            : long.MaxValue;

    public void OnDecided(ControllerStep step)
    {
        if (step.Request is BrokerHeartbeatRequest beat && cluster.Has(new NodeId(beat.BrokerId))
            && cluster.Machine(beat.BrokerId).Node.Shard is { } shard)
        {
            _heartbeatAt[shard] = shard.Now;
        }
    }

    public void OnRequest(ServedCall call)
    {
        if (call is { Request: FetchRequest fetch, Exchange.Policy.IsOfController: false }
            && int.Max(fetch.ReplicaId, fetch.ReplicaState.ReplicaId) is >= 0 and var follower)
        {
            var shard = call.Server.Node.Shard!;
            _fetchedAt[(shard, follower)] = shard.Now;
            if (call.Sender.Value == follower && IsLost(call.Server, follower))
            {
                _silenceEndedAt[(shard, follower)] = call.BeganAt;
            }
            _ownFetchAt[(shard, call.Sender.Value)] = shard.Now;
        }
    }

    public void OnResponse(ServedCall call, IResponse response)
    {
        if (call.Leads is not { } leads || call.Server.Node.Shard is not { } shard
            || !_heartbeatAt.TryGetValue(shard, out var heartbeatAt))
        {
            return;
        }

        // The silence must have been long enough when the request began.
        var limitMs = cluster.World.Now.MsSince(call.BeganAt) + SessionMs(call.Server) + SlackMs
            + call.Server.Setting("replica.fetch.wait.max.ms", 500)
            + call.Server.Setting("broker.heartbeat.interval.ms", 2_000);
        if (shard.Now.MsSince(heartbeatAt) <= limitMs)
        {
            return;
        }
        var replies = ((ProduceResponse)response).Responses.SelectMany(static it => it.PartitionResponses);
        foreach (var (lead, reply) in leads.Zip(replies))
        {
            if (lead is { Assignment: { Isr.Count: > 1 } state } && reply.ErrorCode == ErrorCode.None
                && lead.Replica.Leading?.Assignment == state
                && FollowersOf(call, state).All(it => SilentMs(call.Server, it) > limitMs))
            {
                var words = $"the leader of {lead.Replica.Name} acknowledges records, although it has lost "
                    + "the controller and its followers";
                cluster.World.Fail(new BrokenPromise(PromiseId, words), call.Node);
            }
        }
    }

    /// <summary>Whether each follower was silent for a session timeout at some time of the call.</summary>
    public bool MayRefuse(ServedCall call, Assignment state) =>
        state.Replicas.Count > 1 && FollowersOf(call, state).All(it =>
            IsLost(call.Server, it)
            || call.Server.IsDeposed
            || _silenceEndedAt.GetValueOrDefault((call.Server.Node.Shard!, it)) >= call.BeganAt);

    private bool IsLost(BrokerMachine leader, int follower) =>
        !_ownFetchAt.TryGetValue((leader.Node.Shard!, follower), out var at)
        || leader.Node.Shard!.Now.MsSince(at) > SessionMs(leader);

    private static IEnumerable<int> FollowersOf(ServedCall call, Assignment state) =>
        state.Replicas.Where(it => it != call.Node.Value);

    private static long SessionMs(BrokerMachine machine) =>
        machine.Setting("broker.session.timeout.ms", 9_000);
}
