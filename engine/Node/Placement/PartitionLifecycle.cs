using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Followers;
using Testbed.Node.Metadata;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Node.Placement;

/// <summary>
/// Applies metadata changes to this node's replicas. It opens the logs of assigned partitions, makes them
/// leaders or followers, and removes deleted or reassigned replicas. Changed topics are processed in order.
/// </summary>
internal sealed class PartitionLifecycle : IMetadataWatcher, ILogDirectoryListener
{
    private readonly NodeContext _node;
    private readonly PartitionOpener _opener;
    private readonly PartitionRemoval _removal;
    private readonly PlacementReports _reports;
    private readonly MoveMarkers _markers;
    private readonly DirectorySweep _sweep;
    private readonly ClosedReplicas _closed;
    private readonly LossReports _losses;
    private readonly ReplicaFetchers _fetchers;
    private readonly Queue<Uuid> _changed = new();
    private readonly SortedDictionary<Uuid, IReadOnlyList<Partition>> _deleted = [];    // by topic id
    private readonly WaitList _settled;
    private bool _isFollowing;
    private bool _isBusy;

    public PartitionLifecycle(
        NodeContext node, ControllerLink controller, IReadOnlyList<LogDirectory> directories)
    {
        _node = node;
        _removal = new PartitionRemoval(node);
        _reports = new PlacementReports(node, controller);
        _markers = new MoveMarkers(node, _reports);
        Moves = new ReplicaMoves(node, _removal, _reports, _markers, OnMoved);
        _sweep = new DirectorySweep(node, directories, Moves);
        _fetchers = new ReplicaFetchers(node);
        _opener = new PartitionOpener(node, directories, _markers);
        _closed = new ClosedReplicas(node, _opener);
        _losses = new LossReports(node);
        _settled = new WaitList(node.Shard);
        foreach (var directory in directories)
        {
            directory.Listen(this);
        }
        node.Metadata.Watch(this);
    }

    /// <summary>The replica moves between this node's log directories.</summary>
    public ReplicaMoves Moves { get; }

    /// <summary>The number of partitions opened since startup.</summary>
    public int Count => _opener.Count;

    internal DurabilityEvidence? Evidence { get; init; }

    internal IReadOnlyList<NodeTrouble> Troubles =>
        [.. _closed.List(isOpening: _isBusy || !_isFollowing), .. _losses.Troubles];

    /// <summary>Opens all replicas assigned to this node, then cleans up leftover directories.</summary>
    public async EngineTask OpenAll()
    {
        await _sweep.RecoverMoves(_markers);
        foreach (var topic in _node.Image.Topics)
        {
            _opener.Add(topic);
        }
        await _opener.Run();
        foreach (var partition in _node.Partitions.All.Where(it => Evidence?.IsMisjudged(it) == true))
        {
            _node.Shard.Trace.Mark("moved-replica-doubted");
            partition.OnLossSuspected();
        }
        _markers.RemoveListed();
        await _sweep.ForgetOffsets();
        await _sweep.ClearAway();
    }

    /// <summary>
    /// Starts applying metadata changes, and completes when the replicas match the metadata. Any loss of
    /// records must have been reported to the controller before.
    /// </summary>
    public async EngineTask Begin()
    {
        foreach (var partition in _node.Partitions.All.Where(static partition => partition.LacksRecords))
        {
            partition.OnLossReported();
        }
        _isFollowing = true;
        OnChanged([.. _node.Image.Topics.Select(static topic => topic.Id), .. _node.Partitions.TopicIds]);
        await Settle(Instant.Never);
        await _reports.SettleLeaderless();
    }

    /// <summary>
    /// Whether a local replica has lost records, but the controller may still count it as complete.
    /// </summary>
    public bool HasLoss() => _node.Partitions.All
        .Where(static partition => partition.LacksRecords)
        .Any(IsCounted);

    public void OnChanged(IReadOnlyCollection<Uuid> topics)
    {
        if (!_isFollowing)
        {
            return;
        }
        // Remove deleted topics first, because a new topic may reuse the name.
        foreach (var id in _opener.WithDeferred(topics).OrderBy(id => _node.Image.Topic(id) is not null))
        {
            if (_node.Image.Topic(id) is { } topic)
            {
                // Apply configs immediately, because a leader must use the same values as the controller.
                Configure(topic);
                Elect(topic);
            }
            else
            {
                // Stop serving immediately, so that no record is acknowledged for a deleted topic.
                _deleted[id] = TakeDeleted(id);
            }
            _changed.Enqueue(id);
            _closed.OnChanged(id);
            _losses.OnChanged(id);
        }
        if (!_isBusy && _changed.Count > 0)
        {
            _isBusy = true;
            _ = ApplyChanges();
        }
    }

    /// <summary>Completes when all queued metadata changes are applied, or at the deadline.</summary>
    public async EngineTask Settle(Instant deadline)
    {
        if (_isBusy)
        {
            await _settled.Wait(deadline);
        }
    }

    public ReplicaFetchers Fetchers => _fetchers;

    /// <summary>Stops the moves between log directories and the replica fetchers.</summary>
    public async EngineTask StopCopying()
    {
        await Moves.Stop();
        await _fetchers.Stop();
    }

    /// <summary>Checkpoints a partition's log start offset. Returns false on a disk error.</summary>
    public EngineTask<bool> KeepLogStart(Partition partition) =>
        partition.Log.LogDir.LogStarts.Save(partition.Name, partition.Log.StartOffset);

    void ILogDirectoryListener.OnFailed(LogDirectory directory)
    {
        foreach (var id in _node.Partitions.TopicIds)
        {
            _closed.OnChanged(id);
        }
    }

    void ILogDirectoryListener.OnLogFailed(PartitionLog log)
    {
        if (_node.Partitions.All.FirstOrDefault(it => it.Log == log) is { } partition)
        {
            _closed.OnChanged(partition.TopicId);
            _reports.Tell(partition);
        }
    }

    /// <summary>Frees the space of removed replicas, and retries the replicas that found none.</summary>
    internal void OnDiskChecked()
    {
        _removal.DeleteNow();
        Evidence?.Retry();
        var waiting = _opener.TakeRoomless();
        OnChanged(waiting);
        waiting.ForEach(_closed.OnRetried);
    }

    private async EngineTask ApplyChanges()
    {
        while (_changed.TryDequeue(out var id))
        {
            if (_node.Image.Topic(id) is { } topic)
            {
                await Follow(topic);
            }
            else if (TakeDeleted(id) is [_, ..] partitions)
            {
                await Delete(id, partitions);
            }
            if (_changed.Count > 0 && _node.Shard.ShouldYield())
            {
                _node.Shard.Trace.Mark("node.topics-paused");
                await _node.Shard.Yield();
            }
        }
        _isBusy = false;
        _settled.WakeAll();
    }

    /// <summary>
    /// Removes a deleted topic's partitions from the table that requests use, and returns them.
    /// </summary>
    private IReadOnlyList<Partition> TakeDeleted(Uuid topic)
    {
        _deleted.Remove(topic, out var taken);
        return [.. taken ?? [], .. _node.Partitions.Remove(topic)];
    }

    private bool IsCounted(Partition partition)
    {
        var own = _node.Settings.NodeId.Value;
        return _node.ImageOf(partition) is { } image
            && (image.IsEligible(own) || image.Doubted.Except(image.Lossy).Contains(own));
    }

    private void Configure(TopicImage topic)
    {
        _node.ForgetOutdatedSettingsOf(topic.Name);
        foreach (var partition in _node.Partitions.Of(topic.Id))
        {
            partition.Apply(Evidence?.SettingsOf(partition) ?? _node.SettingsOf(topic.Name));
        }
        if (!_node.SyncsCoordinatorState
            && topic.Name != ProtectedTopics.Schemas
            && _node.SettingsOf(topic.Name).Log.SyncBeforeAcknowledge)
        {
            SyncCoordinatorState();
        }
    }

    /// <summary>
    /// A topic that syncs must not depend on state that does not. For example, a transaction whose records
    /// survive a power cut would hang for ever if __transaction_state forgot it.
    /// </summary>
    private void SyncCoordinatorState()
    {
        _node.SyncsCoordinatorState = true;
        foreach (var topic in _node.Image.Topics.Where(static topic => TopicNames.IsInternal(topic.Name)))
        {
            _node.ForgetSettingsOf(topic.Name);
            Configure(topic);
        }
    }

    private async EngineTask Follow(TopicImage topic)
    {
        SettingWithoutEffect.TellOf(topic, _node);
        _opener.Add(topic);
        if (_opener.HasWork)
        {
            AddNext(topic.Id);
        }
        await _opener.Run();
        if (_node.Image.Topic(topic.Id) is not { } now)
        {
            return;    // deleted meanwhile; a later queue entry handles that
        }
        Configure(now);
        Elect(now);
        _node.Partitions.Of(now.Id).ForEach(_reports.Tell);
        await RemoveUnassigned(now);
        _node.Visibility.Show(topic);
    }

    /// <summary>
    /// Opens the next queued topics together with this one, because concurrent syncs take little more time
    /// than one. Stops at a deleted topic, because a later topic may reuse its name.
    /// </summary>
    private void AddNext(Uuid first)
    {
        var added = new HashSet<Uuid> { first };
        foreach (var id in _changed.Take(_node.Shard.Knobs.TopicsOpenedTogether))
        {
            if (_node.Image.Topic(id) is not { } next)
            {
                return;
            }
            if (added.Add(id))
            {
                _opener.Add(next);
            }
        }
    }

    /// <summary>
    /// Removes the replicas that are no longer assigned to this node, including those of cancelled
    /// reassignments. If assigned again, they start empty, because the local copy would be stale.
    /// </summary>
    private async EngineTask RemoveUnassigned(TopicImage topic)
    {
        var hasLeft = false;
        foreach (var index in _node.Partitions.Of(topic.Id).Select(static it => it.Name.Partition))
        {
            if (IsOthers(topic.Id, index) && _node.Partitions.Remove(topic.Id, index) is { } partition)
            {
                _node.Shard.Trace.Mark("node.partition-left");
                await RemoveReplica(partition, ErrorCode.NotLeaderOrFollower);
                hasLeft = true;
            }
        }
        if (hasLeft)
        {
            await _sweep.ForgetOffsets(topic.Name);
        }
    }

    /// <summary>
    /// Whether the partition is assigned only to other brokers. Uses the latest metadata, because a partition
    /// may be assigned back while another is being removed.
    /// </summary>
    private bool IsOthers(Uuid topic, int partition) =>
        _node.Image.Topic(topic) is { } now
        && !now.Partitions[partition].Replicas.Contains(_node.Settings.NodeId.Value);

    /// <summary>Makes each local replica of the topic a leader or a follower, as the metadata says.</summary>
    private void Elect(TopicImage topic)
    {
        foreach (var partition in _node.Partitions.Of(topic.Id))
        {
            var image = topic.Partitions[partition.Name.Partition];
            var takesWrites = image.Leader != NodeId.None
                && image.Isr.Count >= int.Min(partition.Settings.MinInSyncReplicas, image.Replicas.Count);
            partition.Retries.OnState(
                image.LeaderEpoch, takesWrites, partition.Log.Producers.Count, _node.Shard.Now);
            if (partition.Log is { LacksStart: true, IsOffline: false } && image.Leader != NodeId.None)
            {
                SettleLostStart(partition.Log, image.Leader);
            }
            if (image.Leader == _node.Settings.NodeId)
            {
                _fetchers.StopFollowing(partition);
                partition.Lead(
                    new Assignment(image.LeaderEpoch, image.PartitionEpoch, image.Replicas, image.Isr));
                continue;
            }
            partition.Follow(image.LeaderEpoch);
            // Do not fetch for a replica that is about to be removed. If the partition was reassigned back to
            // this broker, the leader would count the old copy as in sync just before it is deleted.
            var isOurs = image.Replicas.Contains(_node.Settings.NodeId.Value);
            if (image.Leader == NodeId.None || partition.Log.IsOffline || !isOurs)
            {
                _fetchers.StopFollowing(partition);
            }
            else
            {
                _fetchers.Follow(partition, image.Leader, image.LeaderEpoch);
            }
        }
    }

    /// <summary>
    /// The controller knows of the loss, so it elects this replica only if no other is better.
    /// </summary>
    private void SettleLostStart(PartitionLog log, NodeId leader)
    {
        if (leader == _node.Settings.NodeId)
        {
            LogOpener.AcceptStart(log);
        }
        else
        {
            log.LogDir.FailLog(log, $"the segments below offset {log.StartOffset} are missing");
        }
    }

    private async EngineTask RemoveReplica(Partition partition, ErrorCode reason)
    {
        _fetchers.StopFollowing(partition);
        await Moves.End(partition);
        await _removal.Remove(partition, reason);
        _markers.Forget(partition);
        _node.Shard.Trace.Mark("node.replica-removed");
    }

    /// <summary>Restarts fetching after a replica has moved, so that records go to its new log.</summary>
    private void OnMoved(Partition partition)
    {
        _fetchers.StopFollowing(partition);
        if (!partition.IsRemoved && _node.Image.Topic(partition.TopicId) is { } topic)
        {
            Elect(topic);
        }
    }

    private async EngineTask Delete(Uuid topic, IReadOnlyList<Partition> partitions)
    {
        _node.Visibility.Forget(topic);
        foreach (var partition in partitions)
        {
            await RemoveReplica(partition, ErrorCode.UnknownTopicOrPartition);
        }
        await _sweep.ForgetOffsets(partitions[0].Name.Topic);
        _node.ForgetSettingsOf(partitions[0].Name.Topic);
    }
}
