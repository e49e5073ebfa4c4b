using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Repairs;

/// <summary>
/// Reads the committed records of one replica, and compares them with the next replica that is in sync. Each
/// replica does that, so a wrong one notices it itself. The damage that a read meets is repaired as for a
/// fetch.
/// </summary>
internal sealed class ReplicaScrub(NodeContext node, Partition partition, ReplicaDisputes disputes)
{
    private readonly PartitionLog _log = partition.Log;
    private PeerComparison? _comparison;    // null without a peer, and after a failure
    private string? _damage;

    /// <summary>Returns null if the replica is sound from that offset on, and equal to the other.</summary>
    public async EngineTask<ScrubFinding?> Run(Offset from, ScrubPace pace)
    {
        var image = node.ImageOf(partition);
        var peer = image is null ? null : NextInSync(image);
        _comparison = peer is null ? null : new(node, partition, peer);
        var end = await Read(from, pace);
        await FindMissingFiles();
        var isCompared = end is not null && _comparison is not null && await _comparison.Finish(end.Value);
        peer?.Close();
        var difference = isCompared && _comparison!.Difference is { } offset
            ? await disputes.Open(partition, new RecordVote(node, partition, offset).Ask)
            : end is null ? null
            : await disputes.Open(partition, new StartVote(node, partition).Ask);
        return _log.OfflineReason is { } reason ? new(
            partition.Name, $"it is offline: {reason}", IsFlaw: true)
            : (_damage ?? difference) is { } flaw ? new(partition.Name, flaw, IsFlaw: true)
            : partition.IsRemoved || (end is not null && (isCompared || image?.Replicas.Count == 1)) ? null
            : new(partition.Name, WhyUncompared(peer), IsFlaw: false) { IsReadable = end is not null };
    }

    private static string WhyUncompared(PeerLog? peer) => peer is null
        ? "it is not compared, because it or all other replicas are out of sync"
        : $"it is not compared, because its leader has changed or broker {peer.Broker} cannot read its "
            + "replica";

    /// <summary>Reads of an open file go on working after its deletion, until the next start.</summary>
    private async EngineTask FindMissingFiles()
    {
        await _log.SegmentLock.Take();
        var written = _log.Store.Segments.Where(static it => it.SizeBytes > 0).ToList();
        var listing = await _log.Disk.List(_log.Directory);
        var names = listing.Names.ToHashSet();
        if (_log.IsUsable && listing.Status is IoStatus.Ok or IoStatus.NotFound
            && written.Find(
                it => !it.IsRetired && !names.Contains(LogFileNames.Segment(it.BaseOffset))) is { } lost)
        {
            lost.IsMissing = true;
            _damage ??= $"{_log.Store.PathOf(LogFileNames.Segment(lost.BaseOffset))} in {_log.Disk.Name} is "
                + "missing";
            _log.LogDir.OnDamageFound(partition.Name);
        }
        _log.SegmentLock.End();
    }

    private PeerLog? NextInSync(PartitionImage image)
    {
        var inSync = image.Isr.Order().ToList();
        return inSync.IndexOf(node.Settings.NodeId.Value) is >= 0 and var own && inSync.Count > 1
            ? new PeerLog(node, partition, inSync[(own + 1) % inSync.Count], image.LeaderEpoch)
            : null;
    }

    /// <summary>Returns the offset up to which it has read; null if it was interrupted.</summary>
    private async EngineTask<Offset?> Read(Offset from, ScrubPace pace)
    {
        foreach (var segment in _log.Store.Segments)
        {
            segment.Checked.Forget();
        }
        var (resumeAt, end) = (from, partition.HighWatermark);
        while (_log.IsUsable && !partition.IsLocked)
        {
            (from, end) = (Offset.Max(from, _log.StartOffset), Offset.Min(end, partition.HighWatermark));
            if (from >= end)
            {
                return Offset.Min(from, partition.HighWatermark);
            }
            var digest = await BatchDigest.Read(node.Shard, _log, from, end, PeerLog.ReadBytes);
            var next = digest.End;
            if (digest.Problem is not null
                && _log.IsUsable && next >= _log.StartOffset && end <= _log.WrittenEnd)
            {
                (_damage, _comparison) = (_damage ?? digest.Problem, null);
                next = _log.Store.SegmentOf(next)?.EndOffset ?? end;    // the repair checks the whole segment
            }
            else if (_comparison is not null && !await _comparison.Add(from, digest))
            {
                _comparison = null;
            }
            from = next;
            resumeAt = _damage is null && _comparison?.IsSettled != false ? from : resumeAt;
            if (!await pace(digest.SizeBytes, resumeAt))
            {
                break;
            }
        }
        return null;
    }
}

/// <summary>What a scrub has found in one replica.</summary>
/// <param name="Partition">The replica's partition.</param>
/// <param name="Words">The finding.</param>
/// <param name="IsFlaw">False if the scrub was only incomplete.</param>
internal sealed record ScrubFinding(TopicPartition Partition, string Words, bool IsFlaw)
{
    /// <summary>True if all committed records were read without damage, and only not compared.</summary>
    public bool IsReadable { get; init; }

    /// <summary>True if it concerns records in the object store, which no replica repairs.</summary>
    public bool IsRemote { get; init; }
}
