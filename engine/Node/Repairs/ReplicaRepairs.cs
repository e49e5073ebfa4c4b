using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Placement;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire.Messages;

namespace Testbed.Node.Repairs;

/// <summary>Tells <see cref="RepairCore"/> of damage, and runs the steps that it asks for.</summary>
internal sealed class ReplicaRepairs(NodeContext node, PartitionLifecycle partitions, Action sendHeartbeat)
    : ILogDirectoryListener
{
    private readonly RepairCore _core = node.Repairs;
    private readonly WaitList _news = new(node.Shard);
    private readonly ReplicaRenewal _renewal = new(node);
    private bool _isRunning;

    /// <summary>Begins with the logs that recovery has refused.</summary>
    public void Start() => node.Partitions.All.Where(static it => it.Log.IsDamaged).ToList().ForEach(Add);

    public void AddTo(BrokerHeartbeatRequest request) => request.DamagedLogs =
    [
        .. _core.Damaged.Select(static it => new BrokerHeartbeatRequestDamagedLog
        {
            TopicId = it.Topic,
            PartitionIndex = it.Index,
        }),
    ];

    /// <summary>Whether the replica has no known damage, and is not being copied again.</summary>
    public bool IsSound(TopicPartition name) =>
        node.Find(name.Topic, name.Partition) is { Log.IsOffline: false } partition
        && _core.IsSound(partition.Id) && DamagedSegments(partition) is [];

    /// <inheritdoc cref="RepairCore.OnVote"/>
    public void OnVote(Partition partition, bool isLost)
    {
        if (isLost)
        {
            Add(partition);
        }
        _core.OnVote(partition.Id, isLost);
    }

    void ILogDirectoryListener.OnFailed(LogDirectory directory)
    {
    }

    void ILogDirectoryListener.OnLogFailed(PartitionLog log) =>
        Add(node.Find(log.Partition.Topic, log.Partition.Partition));

    void ILogDirectoryListener.OnDamageFound(TopicPartition name) =>
        Add(node.Find(name.Topic, name.Partition));

    private static List<Segment> DamagedSegments(Partition partition) =>
        partition is { IsRemoved: false, Log.IsUsable: true }
            ? [.. partition.Log.Store.Segments.Where(
                static it => it.IsMissing
                || it.Damage is not null || it.UnreadableAt is not null)]
            : [];

    private void Add(Partition? partition)
    {
        if (partition is null || !HasPeers(partition) || !_core.OnDamaged(partition.Id, node.Shard.Now))
        {
            return;
        }
        sendHeartbeat();
        _news.WakeAll();
        if (!_isRunning)
        {
            _isRunning = true;
            _ = Run(RepairStage.Damaged, RepairInPlace);
            _ = Run(RepairStage.NeedsCopy, ReadLeader);
        }
    }

    private bool HasPeers(Partition partition) => !partition.IsRemoved && PeersOf(partition) is [_, ..];

    private List<PeerLog> PeersOf(Partition partition) => node.ImageOf(partition) is { } image
        ? [.. image.Isr.Union(image.Replicas).Where(id => id != node.Settings.NodeId.Value)
            .Select(id => new PeerLog(node, partition, id, LeaderEpoch.None))]
        : [];

    private Partition? Find(RepairCase step) => node.Partitions.Find(step.Replica.Topic, step.Replica.Index);

    private async EngineTask Run(RepairStage stage, Func<RepairCase, EngineTask> carryOut)
    {
        while (true)
        {
            await node.Shard.Delay(0);    // the reader that has found the damage goes on first
            if (_core.BeginStep(stage, node.Shard.Now) is { } step)
            {
                await carryOut(step);
                _news.WakeAll();
            }
            else
            {
                await _news.Wait(_core.DueAt(stage));
            }
        }
    }

    private async EngineTask RepairInPlace(RepairCase step)
    {
        var partition = Find(step);
        var needsNewFiles = partition is not null && await RepairSegments(partition, step);
        var outcome = partition is null or { IsRemoved: true } or { Log.LogDir.IsOffline: true }
                ? RepairOutcome.Gone
            : needsNewFiles || partition.Log.IsDamaged ? RepairOutcome.NeedsNewFiles
            : DamagedSegments(partition) is [] ? RepairOutcome.Sound
            : RepairOutcome.StillDamaged;
        _core.OnRepairEnded(step, outcome, node.Shard.Now);
        if (outcome is RepairOutcome.Sound or RepairOutcome.Gone)
        {
            sendHeartbeat();
        }
    }

    /// <summary>Returns true if only a new copy can help.</summary>
    private async EngineTask<bool> RepairSegments(Partition partition, RepairCase step)
    {
        var (log, peers, needsNewFiles) = (partition.Log, PeersOf(partition), false);
        var sources = peers.ConvertAll<BatchSource>(static peer => peer.Read);
        foreach (var segment in DamagedSegments(partition))
        {
            if (log.IsUsable && !segment.IsRetired)
            {
                var repair = new SegmentRepair(node.Shard, log, segment);
                if (await repair.Run(sources))
                {
                    _core.OnSegmentRepaired(step);
                    node.Self.OnRepaired(partition);
                }
                needsNewFiles |= repair.NeedsNewFiles;
            }
        }
        peers.ForEach(static it => it.Close());
        return needsNewFiles;
    }

    private async EngineTask ReadLeader(RepairCase step)
    {
        var partition = Find(step);
        var log = partition?.Log;
        var read = partition is null ? null : await _renewal.ReadLeader(partition, step.Leader);
        var isAllowed = read is { Epoch: var epoch } && partition!.Log == log
            && _renewal.Allowing(partition)?.LeaderEpoch == epoch;
        if (_core.OnLeaderRead(step, isAllowed ? read : null, node.Shard.Now))
        {
            if (!log!.IsOffline)
            {
                log.LogDir.FailLog(log, "it is damaged or differs from the others, and is copied again");
            }
            partitions.OnChanged([partition!.TopicId]);
            sendHeartbeat();
        }
    }
}
