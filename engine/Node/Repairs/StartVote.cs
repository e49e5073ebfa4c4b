using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Repairs;

/// <summary>
/// Finds out whether this follower begins above records that its leader will go on serving.
/// </summary>
/// <remarks>
/// <para>
/// A follower adopts a higher log start offset from its leader, but never a lower one. So a follower that
/// begins at 900 while its leader begins at 100 counts as in sync, and when it leads, the others delete 800
/// records. That is harmless only if retention explains it: each replica applies retention to its own
/// segments, so one is often ahead of another.
/// </para>
/// <para>
/// A new copy cures it and loses nothing, so it needs no majority. But only one follower at a time loses the
/// vote, because all may begin too late, as after a retention that was lowered for a moment.
/// </para>
/// </remarks>
internal sealed class StartVote(NodeContext node, Partition partition)
{
    private int Self => node.Settings.NodeId.Value;

    /// <summary>Returns null if the leader does not answer, or this replica is not in sync.</summary>
    public async EngineTask<ReplicaVote?> Ask()
    {
        var start = partition.Log.StartOffset;
        if (start == Offset.Zero || partition.IsLeader || MayBeAhead(partition.Log))
        {
            return ReplicaVote.Agreed;
        }
        if (node.ImageOf(partition) is not { Leader.Value: >= 0 } image || !image.Isr.Contains(Self)
            || image.Leader.Value == Self)
        {
            return null;
        }
        var leader = new PeerLog(node, partition, image.Leader.Value, image.LeaderEpoch);
        var missing = await LastBelow(leader, start);
        leader.Close();
        if (missing is not { } record || IsExpired(record))
        {
            return leader.HasAnswered ? ReplicaVote.Agreed : null;
        }
        return new(
            $"{partition.Name} begins at offset {start} on broker {Self}, but its leader still serves the "
                + $"records from {leader.Start} on",
            "The broker copies the replica again when min.insync.replicas can spare it. If those records "
                + "should be gone, run testbed delete-records. Otherwise stop this broker, move the "
                + "partition's directory away, and start the broker",
            await IsFirstToLack(image, record.Offset))
        {
            Start = start,
        };
    }

    /// <summary>
    /// The leader of a tiered or pruned log deletes such records soon. A limit of bytes explains any start of
    /// a log that is about that large, or that compaction has shrunk since.
    /// </summary>
    private static bool MayBeAhead(PartitionLog log) => log.Settings.IsTiered || log.Settings.IsPruned
        || (log.Settings is { IsDeleted: true, RetentionBytes: >= 0 } limited
            && (limited.IsCompacted || log.SizeBytes >= limited.RetentionBytes / 2));

    private bool IsExpired(RecordSummary record) =>
        partition.Log.Settings is { IsDeleted: true, RetentionMs: >= 0 and var retentionMs }
        && (record.TimestampMs < 0 || node.Shard.WallMs - record.TimestampMs > retentionMs);

    /// <summary>If compaction has removed the last record below the start, the first one stands in.</summary>
    private async EngineTask<RecordSummary?> LastBelow(PeerLog leader, Offset start) =>
        await new RecordCursor(node.Shard, leader.Read, start - 1, start).Peek()
        ?? (leader.End >= start && leader.Start < start
            ? await new RecordCursor(node.Shard, leader.Read, leader.Start, start).Peek()
            : null);

    private async EngineTask<bool> IsFirstToLack(PartitionImage image, Offset offset)
    {
        foreach (var broker in image.Isr.Where(id => id < Self && id != image.Leader.Value))
        {
            var peer = new PeerLog(node, partition, broker, image.LeaderEpoch);
            var hasRecord = await peer.Read(offset) is not null;
            peer.Close();
            if (!hasRecord)
            {
                return false;
            }
        }
        return image.Isr.Count == image.Replicas.Count;
    }
}
