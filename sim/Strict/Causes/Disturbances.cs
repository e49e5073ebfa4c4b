using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;
using Testbed.Sim.Faults;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// Records until when faults and operators have disturbed the cluster. It observes the machines and the
/// network instead of the plan, so a fault that has no effect explains nothing.
/// </summary>
/// <remarks>
/// A fault of a client affects only that client. After a change of a topic, errors about its leaders are
/// accepted for 1.5 s. For a client that was idle, that time begins with its first error. A power cut closes
/// no connection, so it lasts until the controller has ended the session of the dead process.
/// </remarks>
internal sealed class Disturbances(Cluster cluster) : IOracle
{
    /// <summary>The effects of a fault end within this time, which allows for a few elections.</summary>
    public const long SettleMs = 5_000;

    /// <summary>A change reaches all brokers in this time, and a client acts on an error.</summary>
    public const long ChangeMs = 1_500;

    /// <summary>A machine has worked off a fault of its own after this time.</summary>
    public const long TroubleMs = 3_000;

    private const long FormingMaxMs = 15_000;
    private const long FormedMs = 500;

    private readonly Dictionary<NodeId, Instant> _troubledUntil = [];
    private readonly Dictionary<string, Instant> _changedAt = [];
    private readonly Dictionary<int, ClientPlan> _clients = ClientsOf(cluster.Plan);
    private readonly List<BrokerImage> _silentlyDead = [];    // registrations that are still unfenced
    private bool _hasHadReset;
    private Instant _formedAt = new Instant(0).PlusMs(FormingMaxMs);
    private Instant _settledAt;
    private Instant _nextTurnAt;

    AppendEvents IOracle.Reads => AppendEvents.None;

    /// <summary>False if the plan's delays or timeouts explain anything that depends on time.</summary>
    public bool IsTimely { get; private set; } = PlanPace.HasUsualDelays(cluster.Plan);

    /// <summary>When a partition was last created, deleted or changed, or a log was opened.</summary>
    public Instant ChangedAt { get; private set; }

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

    /// <summary>Returns null for a node.</summary>
    public ClientPlan? ClientOf(NodeId machine) => _clients.GetValueOrDefault(machine.Value);

    /// <summary>
    /// Whether the machine's errors and delays need a cause. Other clients provoke them on purpose.
    /// </summary>
    public bool IsOrderly(NodeId machine) => ClientOf(machine) is null or ProducerPlan or ConsumerPlan
        or GroupMemberPlan or DeleterPlan or ReassignerPlan or MoverPlan or TunerPlan or CommittedReaderPlan
        or TransactionalProducerPlan or TransformerPlan or VersionChangerPlan or AccessAdminPlan
        or ShareMemberPlan;

    /// <summary>Whether the plan is paced, and no fault has had effects from this time on.</summary>
    public bool IsQuietSince(Instant time) => ExcuseSince(time) == Excuse.None;

    /// <summary>Returns what keeps the cluster from being quiet from this time on.</summary>
    public Excuse ExcuseSince(Instant time) => !cluster.Plan.IsPaced ? Excuse.Hostile
        : !IsTimely ? Excuse.Setting
        : Excuse.Fault.If(!IsSettledSince(time));

    /// <summary>Like <see cref="ChangedAt"/>, for the partitions of one topic.</summary>
    public Instant LastChangeOf(string topic) => _changedAt.GetValueOrDefault(topic);

    /// <summary>Keeps each change of an operator apart from faults and from other changes.</summary>
    public bool TryTakeTurn()
    {
        var isFaultNear = cluster.Plan.Faults.Any(it => it.AtMs - Now.MsSince(default) is > 0 and < ChangeMs);
        var isFree = Now >= _nextTurnAt && !isFaultNear && IsSettledSince(Now);
        _nextTurnAt = isFree ? Now.PlusMs(2 * ChangeMs) : _nextTurnAt;
        return isFree;
    }

    /// <summary>
    /// Until when a fault has hit the machine's process or disks, or a client's links; 0 if none has.
    /// </summary>
    public Instant TroubledUntil(NodeId machine) =>
        Instant.Max(_troubledUntil.GetValueOrDefault(machine), cluster.World.Node(machine).PausedUntil);

    public bool WasTroubled(NodeId machine, Instant time) =>
        TroubledUntil(machine) is var until && until != default && until.PlusMs(TroubleMs) >= time;

    /// <summary>
    /// Whether a fault may lately have reset or refused connections, which looks like the death of a process.
    /// </summary>
    public bool MayMistakeDeath => _hasHadReset && !IsSettledSince(Now);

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
        // A cancelled move unlocks its log at once, but the log's refusals may be sent later.
        if (call.Request is AlterReplicaLogDirsRequest move && IsAnyLogLocked)
        {
            move.Dirs.ForEach(directory => directory.Topics.ForEach(topic => OnChanged(topic.Name)));
        }
    }

    public void OnDecided(ControllerStep step)
    {
        if (step.Request is CreateTopicsRequest or CreatePartitionsRequest or DeleteTopicsRequest)
        {
            (ChangedAt, MovedAt) = (Now, step.Request is DeleteTopicsRequest ? Now : MovedAt);
            foreach (var topic in step.After.Topics.Concat(step.Before.Topics))
            {
                var (before, after) = (step.Before.Topic(topic.Id), step.After.Topic(topic.Id));
                if (before?.Partitions.Count != after?.Partitions.Count)
                {
                    OnChanged(topic.Name);
                }
            }
        }
    }

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case NodeCrashed { Kind: CrashKind.PowerCut, Incarnation: > 0 }
                when cluster.NewestMetadata.Broker(node) is { } registered:
                _silentlyDead.Add(registered);
                Trouble(node, time);
                break;
            case NodeCrashed or NodeStarted { Incarnation: > 1 }:
                Trouble(node, time);
                break;
            case FaultBegan { Kind: ConnectionReset.Named or RefusedConnect.Named or HalfOpen.Named }:
                _hasHadReset = true;
                break;
            case VotersAppended change when change.Voters.Find(node) is null:
                Disturb(time);    // an operator has removed the quorum's leader
                break;
            case QuorumStateRead:
                IsTimely &= PlanPace.HasUsualTimeouts(cluster.Machines);
                break;
            case PartitionChanged change:
                var isMove = change.Before?.LeaderEpoch != change.After.LeaderEpoch;
                MovedAt = isMove ? time : MovedAt;
                OnChanged(change.Partition.Topic);
                break;
            case LogOpened log:
                OnChanged(log.Partition.Topic);
                break;
            case LeadershipBegan began:
                OnChanged(began.Partition.Topic);
                break;
            case FollowingBegan began:
                OnChanged(began.Partition.Topic);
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
            else if (machine.Node.PausedUntil != default)
            {
                Disturb(machine.Node.PausedUntil);
            }
        }
        if (_silentlyDead.Count > 0)
        {
            _silentlyDead.RemoveAll(HasEnded);
            _silentlyDead.ForEach(broker => Trouble(broker.Id, Now));
        }
        if (Now.PlusMs(FormedMs) < _formedAt && cluster.Machines.TrueForAll(HasJoined))
        {
            _formedAt = Now.PlusMs(FormedMs);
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

    private static bool HasJoined(BrokerMachine machine) =>
        machine.Running is { Quorum.Leader.Value: >= 0 } node
        && (!machine.IsBroker || ImageFacts.IsActive(node.Metadata.Image, machine.Node.Id.Value));

    public bool IsSettledSince(Instant time)
    {
        Look();
        return _formedAt < time && _settledAt < time;
    }

    private bool HasEnded(BrokerImage registration) =>
        cluster.NewestMetadata.Broker(registration.Id) is not { IsFenced: false } broker
        || broker.Epoch != registration.Epoch;

    private void OnChanged(string topic) => ChangedAt = _changedAt[topic] = Now;

    private void Disturb(Instant until) => _settledAt = Instant.Max(_settledAt, until.PlusMs(SettleMs));
}
