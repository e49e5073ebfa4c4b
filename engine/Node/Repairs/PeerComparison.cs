using System;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Repairs;

/// <summary>Compares the committed records of this replica with those of another, piece by piece.</summary>
/// <remarks>
/// Equal digests settle a piece. Otherwise the other replica's records are fetched, because compaction may
/// explain the difference (<see cref="RecordDifferences"/>). The explanation can lie beyond the compared
/// offsets, so the search for it goes on as far as either replica may have compacted. It begins at the
/// higher of the two log start offsets, and <see cref="StartVote"/> judges the records below.
/// </remarks>
internal sealed class PeerComparison(NodeContext node, Partition partition, PeerLog peer)
{
    private const int CommitWaitsMax = 20;
    private const long CommitWaitMs = 100;
    private const int MergesMax = 3;
    private const long RepairWaitMs = 500;

    private readonly RecordDifferences _differences = new();

    /// <summary>Whether the pieces so far are equal, whatever the later ones have.</summary>
    public bool IsSettled => _differences.IsEmpty;

    /// <summary>The first offset that differs; valid after <see cref="Finish"/>.</summary>
    public Offset? Difference => _differences.First;

    /// <summary>Returns the own committed batches from an offset on; null if that fails.</summary>
    public static async EngineTask<ReadOnlyMemory<byte>?> ReadOwn(Partition partition, Offset from) =>
        partition is { IsLocked: false, Log: { IsUsable: true } log }
        && from >= log.StartOffset && from < partition.HighWatermark
        && await log.ReadCopy(from, partition.HighWatermark, PeerLog.ReadBytes) is { } bytes
            ? bytes
            : default(ReadOnlyMemory<byte>?);

    /// <summary>
    /// Compares the piece that the digest covers. Returns false if a replica cannot be read.
    /// </summary>
    public async EngineTask<bool> Add(Offset from, BatchDigest own)
    {
        BatchDigest? other = null;
        for (var waits = 0; other is null || peer.End < own.End; waits++)
        {
            if (waits > CommitWaitsMax)
            {
                return false;
            }
            await node.Shard.Delay(waits == 0 ? 0 : CommitWaitMs);
            other = await peer.Digest(from, own.End, own.SizeBytes);
        }
        var isEqual = (own.Hash, own.End) == (other.Value.Hash, other.Value.End);
        for (var attempt = 1; !isEqual || _differences.HasSuspects; attempt++)
        {
            if (await Merge(from, own.End, isEqual))
            {
                break;
            }
            if (attempt == MergesMax)
            {
                return false;
            }
            await node.Shard.Delay(RepairWaitMs);    // the read may have made the other replica repair itself
        }
        return true;
    }

    /// <summary>Searches the records from <paramref name="from"/> on for explanations.</summary>
    public async EngineTask<bool> Finish(Offset from)
    {
        var end = Offset.Max(peer.End, partition.HighWatermark);
        for (var waits = 0; _differences.HasSuspects && from < end && partition.Log.IsUsable; waits++)
        {
            var committed = partition.HighWatermark;
            if (waits > CommitWaitsMax || !await Merge(from, committed, isEqual: true))
            {
                return false;
            }
            (from, end) = (committed, Offset.Max(end, partition.CompactedEnd));
            await node.Shard.Delay(from < end ? CommitWaitMs : 0);
        }
        return partition.Log.IsUsable;
    }

    private async EngineTask<bool> Merge(Offset from, Offset end, bool isEqual)
    {
        from = Offset.Max(from, Offset.Max(peer.Start, partition.Log.StartOffset));
        var own = new RecordCursor(node.Shard, at => ReadOwn(partition, at), from, end);
        var other = new RecordCursor(node.Shard, peer.Read, from, isEqual ? from : end);
        while (true)
        {
            var (left, right) = ((await own.Peek())?.Offset, (await other.Peek())?.Offset);
            if (own.HasFailed || other.HasFailed || (left ?? right) is not { } offset)
            {
                return !own.HasFailed && !other.HasFailed;
            }
            offset = right < offset ? right.Value : offset;
            var record = own.TakeAt(offset);
            _differences.Add(record, isEqual ? record : other.TakeAt(offset));
        }
    }
}
