using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;

namespace Testbed.Node.Metadata;

/// <summary>
/// Triggers a metadata snapshot after a configured number of committed bytes or a time interval (KIP-630).
/// Older records can then be deleted and need not be replayed at startup. A lowered feature level also
/// triggers one, because an older program would stop at the record with the higher level.
/// </summary>
internal sealed class SnapshotSchedule : IMetadataWatcher, IWork
{
    private readonly IShard _shard;
    private readonly ClusterMetadata _metadata;
    private readonly MetadataQuorum _quorum;
    private readonly long _bytesMax;
    private readonly long _intervalMs;
    private long _bytesBefore;    // committed bytes when the last snapshot was requested
    private int _downgradesBefore;
    private bool _isIntervalOver;
    private bool _isWriting;

    /// <param name="shard">Provides the timer.</param>
    /// <param name="metadata">Provides the metadata image to save.</param>
    /// <param name="quorum">Writes the snapshots.</param>
    /// <param name="bytesMax">metadata.log.max.record.bytes.between.snapshots.</param>
    /// <param name="intervalMs">metadata.log.max.snapshot.interval.ms; 0 for no limit.</param>
    public SnapshotSchedule(
        IShard shard, ClusterMetadata metadata, MetadataQuorum quorum, long bytesMax, long intervalMs)
    {
        _shard = shard;
        _metadata = metadata;
        _quorum = quorum;
        _bytesMax = bytesMax;
        _intervalMs = intervalMs;
        metadata.Watch(this);
        quorum.WhenDamaged(OnDamaged);
        SetTimer();
    }

    private bool IsDue => _isIntervalOver || _metadata.DowngradeCount > _downgradesBefore
        || _quorum.CommittedBytes - _bytesBefore >= _bytesMax;

    /// <summary>False if the image lacks the latest batches, which a snapshot would claim.</summary>
    private bool IsImageWhole => _metadata.Problem is null && !_metadata.Transaction.IsOpen;

    public void OnChanged(IReadOnlyCollection<Uuid> topics) => TakeIfDue();

    /// <summary>Tries <see cref="MetadataQuorum.ReplaceLog"/> with the metadata in memory.</summary>
    public async EngineTask<bool> ReplaceLog() =>
        IsImageWhole && !_isWriting && await Take(replacesLog: true);

    void IWork.Run(long token)
    {
        _isIntervalOver = _quorum.CommittedBytes > _bytesBefore;
        TakeIfDue();
        SetTimer();
    }

    /// <summary>A replica that gets a new snapshot needs no damaged file.</summary>
    private void OnDamaged()
    {
        _isIntervalOver = true;
        TakeIfDue();
    }

    private void SetTimer()
    {
        if (_intervalMs > 0)
        {
            _shard.SetTimer(_shard.Now.PlusMs(_intervalMs), this, 0);
        }
    }

    private void TakeIfDue()
    {
        if (IsDue && IsImageWhole && !_isWriting)
        {
            _ = Take(replacesLog: false);
        }
    }

    private async EngineTask<bool> Take(bool replacesLog)
    {
        _bytesBefore = _quorum.CommittedBytes;
        _downgradesBefore = _metadata.DowngradeCount;
        (_isIntervalOver, _isWriting) = (false, true);
        var records = ImageRecords.Of(_metadata.Image).ToList();
        var versionOf = MetadataVersions.Fit(records, _metadata.Image);
        var isTaken = await (replacesLog
            ? _quorum.ReplaceLog(records, versionOf)
            : _quorum.TakeSnapshot(records, versionOf));
        _isWriting = false;
        TakeIfDue();    // an idle cluster has no later change that would start it
        return isTaken;
    }
}
