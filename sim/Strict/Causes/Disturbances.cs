using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Node.Requests;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Sim.Runs;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Records until when faults and operators have disturbed the cluster. It observes the machines and the
/// network instead of the plan, so a fault that has no effect explains nothing.
/// </summary>
internal sealed class Disturbances(Cluster cluster) : IOracle
{
    /// <summary>
    /// The effects of a disturbance show within this time, which exceeds the quorum's fetch timeout.
    /// </summary>
    public const long SettleMs = 3_000;

    /// <summary>Elections and registrations prolong a disturbance, but for no longer than this.</summary>
    private const long AftermathMaxMs = 15_000;

    private const long FirstSettleMs = 500;
    private const long ConnectionDelayMaxMs = 1_000;
    private const long UsualHeartbeatMs = 2_000;

    /// <summary>Snapshots that are closer together can delete what a follower is about to fetch.</summary>
    private const long SnapshotIntervalMinMs = 600;

    private readonly Dictionary<NodeId, Instant> _troubledUntil = [];
    private readonly Dictionary<int, ClientPlan> _clients = ClientsOf(cluster.Plan);
    private readonly HashSet<NodeId> _deleting = [];
    private bool _hasHadReset;
    private Instant _faultUntil;
    private Instant _quietFrom = new Instant(0).PlusMs(FirstSettleMs);

    AppendEvents IOracle.Reads => AppendEvents.None;

    /// <summary>False if the plan's delays or timeouts explain anything that depends on time.</summary>
    public bool IsTimely { get; private set; } = PlanPace.HasUsualDelays(cluster.Plan);

    /// <summary>When a partition was last created, deleted or changed, or a log was opened.</summary>
    public Instant ChangedAt { get; private set; }

    /// <summary>When each node last removed a replica. On Windows, that goes file by file.</summary>
    public Dictionary<NodeId, Instant> RemovedAt { get; } = [];

    /// <summary>When a coordinator of each node last read a piece of its log.</summary>
    public Dictionary<NodeId, Instant> LoadingAt { get; } = [];

    /// <summary>
    /// When a partition last changed its leader or replicas, or was deleted; 0 if none has.
    /// </summary>
    public Instant MovedAt { get; private set; }

    /// <summary>Until when faults have hindered the traffic between nodes.</summary>
    public Instant HinderedUntil { get; private set; }

    public bool IsAnyLogLocked => cluster.Machines
        .SelectMany(static one => one.Running?.Partitions.All ?? [])
        .Any(static replica => replica.IsLocked);

    private Instant Now => cluster.World.Now;

    private bool HasHadFault => _faultUntil != default;

    /// <summary>Returns null for a node.</summary>
    public ClientPlan? ClientOf(NodeId machine) => _clients.GetValueOrDefault(machine.Value);

    /// <summary>
    /// Whether the machine's errors and delays need a cause. Other clients provoke them on purpose.
    /// </summary>
    public bool IsOrderly(NodeId machine) => ClientOf(machine) is null or ProducerPlan or ConsumerPlan
        or GroupMemberPlan or DeleterPlan or ReassignerPlan or MoverPlan or TunerPlan or CommittedReaderPlan
        or TransactionalProducerPlan or TransformerPlan or VersionChangerPlan or AccessAdminPlan
        or ShareMemberPlan;

    /// <summary>
    /// Whether the nodes have been free of disturbances and their effects from this time on.
    /// </summary>
    public bool IsQuietSince(Instant time)
    {
        Look();
        return IsTimely && _quietFrom < time;
    }

    /// <summary>Returns what keeps the cluster from being quiet from this time on.</summary>
    public Excuse ExcuseSince(Instant time) =>
        IsTimely ? Excuse.Fault.If(!IsQuietSince(time)) : Excuse.Setting;

    /// <summary>
    /// Until when a fault has hit the machine's process or disks, or a client's links; 0 if none has.
    /// </summary>
    public Instant TroubledUntil(NodeId machine) =>
        Instant.Max(_troubledUntil.GetValueOrDefault(machine), cluster.World.Node(machine).PausedUntil);

    public bool WasTroubled(NodeId machine, Instant time) =>
        TroubledUntil(machine) is var until && until != default && until.PlusMs(SettleMs) >= time;

    /// <summary>
    /// Whether a fault may lately have reset or refused connections, which looks like the death of a process.
    /// </summary>
    public bool MayMistakeDeath => _hasHadReset && !IsQuietSince(Now);

    /// <summary>Whether a log on the node has ever started above offset 0.</summary>
    public bool HasDeletedRecords(NodeId node) => _deleting.Contains(node);

    /// <summary>Called when a lag of the metadata log has cost a live broker its session.</summary>
    public void OnFencedByLag() => Disturb(Now);

    public void OnMark(NodeId node, string name)
    {
        if (name == "node.replica-removed")
        {
            RemovedAt[node] = Now;
        }
        else if (name == "coordinator-log-read")
        {
            LoadingAt[node] = Now;
        }
        else if (name == "connection-delayed"
            && cluster.Machine(node.Value).Setting("max.connection.creation.rate") is not null)
        {
            Disturb(Now.PlusMs(ConnectionDelayMaxMs));
        }
    }

    public void OnHindered(Link link, Instant until) => OnHindered(link.From.Id, link.To.Id, until);

    public void OnHindered(NodeId one, NodeId other, Instant until)
    {
        if (cluster.Has(one) && cluster.Has(other))
        {
            HinderedUntil = Instant.Max(HinderedUntil, until);
            Disturb(until);
        }
        else
        {
            Trouble(cluster.Has(one) ? other : one, until);
        }
    }

    public void OnRequest(ServedCall call)
    {
        if (call.Api == ApiKey.FetchSnapshot && cluster.Has(call.Sender)
            && call.Server.Setting("metadata.log.max.snapshot.interval.ms", long.MaxValue)
                < SnapshotIntervalMinMs)
        {
            Disturb(Now);
        }

        // A cancelled move unlocks its log at once, but the log's refusals may be sent later.
        if (call.Api == ApiKey.AlterReplicaLogDirs && IsAnyLogLocked)
        {
            ChangedAt = Now;
        }
    }

    /// <summary>A download in tiny chunks may take longer than the leader keeps its snapshot.</summary>
    public void OnResponse(ServedCall call)
    {
        if (call.Request is FetchSnapshotRequest { Topics: [{ Partitions: [{ Position: > 0 }] }] }
            && cluster.Has(call.Sender) && call.Errors.Contains(ErrorCode.SnapshotNotFound)
            && cluster.World.Options.Knobs.SnapshotChunkBytes < Knobs.Usual.SnapshotChunkBytes)
        {
            Disturb(Now);
        }
    }

    public void OnDecided(ControllerStep step)
    {
        if (step is { Request: UnregisterBrokerRequest { BrokerId: var id }, Response: var response }
            && response is UnregisterBrokerResponse { ErrorCode: ErrorCode.None })
        {
            // The broker registers at its next heartbeat, and is unfenced at the one after that.
            var broker = cluster.Machines.FirstOrDefault(it => it.Node.Id.Value == id);
            Disturb(Now.PlusMs(broker?.Setting("broker.heartbeat.interval.ms", UsualHeartbeatMs) ?? 0));
        }
        else if (step.Request is CreateTopicsRequest or CreatePartitionsRequest or DeleteTopicsRequest)
        {
            (ChangedAt, MovedAt) = (Now, step.Request is DeleteTopicsRequest ? Now : MovedAt);
        }
    }

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case NodeCrashed or NodeStarted { Incarnation: > 1 }:
                Trouble(node, time);
                break;
            case FaultBegan { Kind: ConnectionReset.Named or RefusedConnect.Named or HalfOpen.Named }:
                _hasHadReset = true;
                break;
            case VotersAppended change when change.Voters.Find(node) is null:
                Disturb(time);    // an operator has removed the quorum's leader
                break;
            case LoginRefused { Problem: $"{QuotaRules.Connections} is exceeded" } refused
                when cluster.Plan.Clients.Any(static it => it is AccessAdminPlan { LimitsRates: true })
                    && cluster.Machines.Any(it => it.Node.Host == refused.Host):
                Disturb(time);    // an operator's quota for all addresses also hits the nodes
                break;
            case QuorumStateRead:
                IsTimely &= PlanPace.HasUsualTimeouts(cluster.Machines);
                break;
            case QuorumRoleChanged or BrokerChanged:
                Prolong();
                break;
            case PartitionChanged change:
                var isMove = change.Before?.LeaderEpoch != change.After.LeaderEpoch;
                (ChangedAt, MovedAt) = (time, isMove ? time : MovedAt);
                break;
            case LogOpened log:
                ChangedAt = time;
                if (log.StartOffset > Offset.Zero && log.Partition.Topic != MetadataQuorum.Topic)
                {
                    _deleting.Add(node);
                }
                break;
            case LeadershipBegan or FollowingBegan:
                ChangedAt = time;
                break;
            case LogStartMoved { Partition.Topic: not MetadataQuorum.Topic }:
            case LogTruncated { Partition.Topic: not MetadataQuorum.Topic, StartOffset.Value: > 0 }:
            case SegmentsDeleted { Partition.Topic: not MetadataQuorum.Topic }:
                _deleting.Add(node);
                break;
            default:
                break;
        }
    }

    public void Look()
    {
        foreach (var machine in cluster.Machines)
        {
            if (machine.Node.Shard is null || machine.IsStopping || machine.DiskTroubles > 0
                || machine.LacksSpace || machine.Node.ConnectRefusals > 0)
            {
                Trouble(machine.Node.Id, Now);
            }
            else if (machine.Node.PausedUntil > _faultUntil)
            {
                Disturb(machine.Node.PausedUntil);
            }
            else if (machine.Running is not { } node || (Now <= _quietFrom && !HasLeader(node)))
            {
                Prolong();
            }
        }
    }

    public void Trouble(NodeId machine, Instant until)
    {
        _troubledUntil[machine] = Instant.Max(_troubledUntil.GetValueOrDefault(machine), until);
        if (cluster.Has(machine))
        {
            Disturb(until);
        }
    }

    /// <summary>The final reader of raw records also asks wrong brokers, as their writers do.</summary>
    private static Dictionary<int, ClientPlan> ClientsOf(Plan plan) => plan.FinalReaders()
        .Where(reader => plan.Clients.Any(it => it is RawRecordsPlan && it.Topic == reader.Topic.Name))
        .Select(static reader => new RawRecordsPlan { Id = reader.Id, Topic = reader.Topic.Name })
        .Concat(plan.Clients)
        .ToDictionary(static client => client.Id);

    private static bool HasLeader(Testbed.Node.Node node) => node.Quorum!.Leader != NodeId.None;

    private void Disturb(Instant until) =>
        (_faultUntil, _quietFrom) =
            (Instant.Max(_faultUntil, until.PlusMs(1)), Instant.Max(_quietFrom, until.PlusMs(SettleMs)));

    private void Prolong()
    {
        if (Now.MsSince(_faultUntil) < AftermathMaxMs)
        {
            _quietFrom = Instant.Max(_quietFrom, Now.PlusMs(HasHadFault ? SettleMs / 2 : FirstSettleMs));
        }
    }
}
