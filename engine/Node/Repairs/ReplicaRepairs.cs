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

/// <summary>
/// Repairs the damaged replicas, one at a time: in place if another replica's batches fit, and otherwise by a
/// new copy. The heartbeats name them until then, so that other replicas lead.
/// </summary>
internal sealed class ReplicaRepairs(NodeContext node, PartitionLifecycle partitions, Action sendHeartbeat)
    : ILogDirectoryListener
{
    /// <summary>For this time, readers get an error after which they try again.</summary>
    private const long PatienceMs = 10_000;

    private const long RetryMsMin = 1_000;
    private const long RetryMsMax = 60_000;

    private readonly List<Partition> _damaged = [];
    private readonly List<Partition> _outvoted = [];
    private readonly DoublingPause _pause = new(RetryMsMin, RetryMsMax);
    private readonly WaitList _news = new(node.Shard);
    private bool _isRunning;

    /// <summary>Begins with the logs that recovery has refused.</summary>
    public void Start() => node.Partitions.All.Where(static it => it.Log.IsDamaged).ToList().ForEach(Add);

    public void AddTo(BrokerHeartbeatRequest request) => request.DamagedLogs = _damaged.ConvertAll(
        static it => new BrokerHeartbeatRequestDamagedLog
        {
            TopicId = it.TopicId,
            PartitionIndex = it.Name.Partition,
        });

    /// <summary>Whether the replica has no known damage, and is not being copied again.</summary>
    public bool IsSound(TopicPartition name) =>
        node.Find(name.Topic, name.Partition) is { Log.IsOffline: false, SetAside: [] } partition
        && !_damaged.Contains(partition) && DamagedSegments(partition) is [];

    /// <summary>Called if a majority of the replicas has another record than this one.</summary>
    public void OnOutvoted(Partition partition)
    {
        if (!_outvoted.Contains(partition))
        {
            _outvoted.Add(partition);
            Add(partition);
        }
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
        if (partition is null || _damaged.Contains(partition) || PeersOf(partition) is [])
        {
            return;
        }
        _damaged.Add(partition);
        partition.RepairDue = node.Shard.Now.PlusMs(PatienceMs);
        sendHeartbeat();
        _pause.Reset();
        _news.WakeAll();
        if (!_isRunning)
        {
            _isRunning = true;
            _ = Run();
        }
    }

    private List<PeerLog> PeersOf(Partition partition) => node.ImageOf(partition) is { } image
        ? [.. image.Isr.Union(image.Replicas).Where(id => id != node.Settings.NodeId.Value)
            .Select(id => new PeerLog(node, partition, id, LeaderEpoch.None))]
        : [];

    private async EngineTask Run()
    {
        await node.Shard.Delay(0);    // the reader that has found the damage goes on first
        while (_damaged.Count > 0)
        {
            foreach (var partition in _damaged.ToList())
            {
                if (await Repair(partition))
                {
                    _damaged.Remove(partition);
                    _outvoted.Remove(partition);
                    sendHeartbeat();
                }
            }
            if (_damaged.Count > 0)
            {
                await _news.Wait(node.Shard.Now.PlusMs(_pause.NextMs()));
            }
        }
        _isRunning = false;
    }

    /// <summary>Returns true if nothing is left to do.</summary>
    private async EngineTask<bool> Repair(Partition partition)
    {
        var needsCopy = await RepairInPlace(partition)
            || partition.Log.IsDamaged || _outvoted.Contains(partition);
        if (!needsCopy || partition.IsRemoved || partition.Log.LogDir.IsOffline)
        {
            return DamagedSegments(partition) is [];
        }
        if (!await new ReplicaRenewal(node, partition).TryBegin())
        {
            return false;
        }
        partitions.OnChanged([partition.TopicId]);
        return true;
    }

    /// <summary>Returns true if only a new copy can help.</summary>
    private async EngineTask<bool> RepairInPlace(Partition partition)
    {
        var (log, peers, needsCopy) = (partition.Log, PeersOf(partition), false);
        var sources =
            peers.ConvertAll<BatchSource>(static peer => async from => await peer.Read(from) ?? default);
        foreach (var segment in DamagedSegments(partition))
        {
            if (log.IsUsable && !segment.IsRetired)
            {
                var repair = new SegmentRepair(node.Shard, log, segment);
                partition.RepairCount += await repair.Run(sources) ? 1 : 0;
                needsCopy |= repair.NeedsNewFiles;
            }
        }
        peers.ForEach(static it => it.Close());
        return needsCopy;
    }
}
