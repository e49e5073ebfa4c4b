using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Delivers committed batches and leader changes to the metadata listener. This node's own leadership is
/// reported only after the first batch of its epoch has been delivered.
/// </summary>
internal sealed class CommittedLog(
    IShard shard, QuorumLog log, IMetadataListener listener, PendingAppends appends)
{
    private Offset _end;                     // the high watermark
    private (LeaderEpoch Epoch, NodeId Leader) _told = (LeaderEpoch.None, NodeId.None);
    private ChangeRole? _ownEpoch;           // an election this node won that is not reported yet
    private bool _isReading;

    /// <summary>
    /// The end offset and epoch of the last batch or snapshot delivered to the listener. A snapshot taken now
    /// would have this id.
    /// </summary>
    public SnapshotId Delivered { get; private set; }

    /// <summary>The epoch in which this node leads, once reported to the listener; otherwise None.</summary>
    public LeaderEpoch LeadingEpoch { get; private set; } = LeaderEpoch.None;

    /// <summary>The total size of the batches delivered to the listener since this process started.</summary>
    public long DeliveredBytes { get; private set; }

    public bool IsPaused { get; private set; }

    public void OnSnapshot(MetadataSnapshot snapshot)
    {
        Delivered = snapshot.Id;
        listener.OnSnapshot(snapshot.Id.End, snapshot.Records);
    }

    public void OnCommitted(Offset end)
    {
        _end = end;
        if (!_isReading)
        {
            _isReading = true;
            _ = TellCommitted();
        }
    }

    /// <summary>
    /// Stops reading until <see cref="Resume"/>, because a snapshot is about to empty the log.
    /// </summary>
    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        OnCommitted(_end);
    }

    public void OnRole(ChangeRole change)
    {
        LeadingEpoch = LeaderEpoch.None;
        appends.OnEpochLost(_end);
        _ownEpoch = change.EpochStart is null ? null : change;
        if (_ownEpoch is null)
        {
            TellLeader(change);
        }
    }

    private async EngineTask TellCommitted()
    {
        while (Delivered.End < _end && !IsPaused)
        {
            var start = Delivered.End;
            var batches = await log.Read(start, _end);
            if (start != Delivered.End || IsPaused)
            {
                continue;    // a snapshot replaced the log during the read
            }
            if (batches is not [_, ..])
            {
                listener.OnFailed(log.Problem ?? "committed metadata cannot be read");
                return;
            }
            foreach (var batch in batches)
            {
                if (BatchBytes.TryReadRecords(batch) is not { } records)
                {
                    listener.OnFailed($"the metadata log has a record at {batch.Start} that cannot be read");
                    return;
                }
                if (shard.ShouldYield() && !await MayGoOnAfterPause())
                {
                    break;
                }
                Delivered = new SnapshotId(batch.End, batch.Epoch);
                DeliveredBytes += batch.Bytes.Length;
                listener.OnCommitted(batch.Epoch, batch.End, records);
                appends.OnCommitted(batch.End);
            }
            TellOwnEpoch();
        }
        _isReading = false;
    }

    /// <summary>Lets other work run. Returns false if a snapshot has replaced the log meanwhile.</summary>
    private async EngineTask<bool> MayGoOnAfterPause()
    {
        var before = Delivered;
        shard.Trace.Mark("quorum.delivery-paused");
        await shard.Yield();
        return Delivered == before && !IsPaused;
    }

    private void TellOwnEpoch()
    {
        if (_ownEpoch is { } won && Delivered.End > won.EpochStart)
        {
            _ownEpoch = null;
            LeadingEpoch = won.Epoch;
            TellLeader(won);
        }
    }

    private void TellLeader(ChangeRole change)
    {
        if (_told != (change.Epoch, change.Leader))
        {
            _told = (change.Epoch, change.Leader);
            listener.OnLeader(change.Epoch, change.Leader);
        }
    }
}
