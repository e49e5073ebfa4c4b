using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// The leader's record of the progress of voters and observers in this epoch, by node id. A node that returns
/// with another directory id is a new replica, so its progress is reset.
/// </summary>
internal sealed class ReplicaTable(Instant epochBegan)
{
    private readonly SortedDictionary<int, ReplicaProgress> _rows = [];

    public IReadOnlyCollection<ReplicaProgress> All => _rows.Values;

    public ReplicaProgress Of(ReplicaKey replica)
    {
        if (!_rows.TryGetValue(replica.Node.Value, out var row) || !row.Replica.Matches(replica))
        {
            return new ReplicaProgress(replica, Offset.None, epochBegan, CaughtUpAt: null);
        }
        // Use the caller's key, because an upgrade to a dynamic quorum may have added the directory id since
        // the row was stored.
        return row.Replica == replica ? row : row with { Replica = replica };
    }

    /// <summary>
    /// Records the time of a replica's request. Replicas beyond <see cref="Limits.QuorumReplicas"/> are
    /// served but not tracked.
    /// </summary>
    public void OnAsked(ReplicaKey replica, Instant now) => Keep(Of(replica) with { AskedAt = now });

    /// <summary>
    /// Records that the replica's log matches the leader's below <paramref name="flushedEnd"/>. The offset
    /// can decrease, because fetches may arrive out of order.
    /// </summary>
    public void OnFollowing(ReplicaKey replica, Offset flushedEnd, Offset leaderEnd, Instant now)
    {
        var row = Of(replica);
        var hadAll = row.LeaderEnd is { } lastEnd && flushedEnd >= lastEnd;
        Keep(row with
        {
            FlushedEnd = flushedEnd,
            AskedAt = now,
            CaughtUpAt = flushedEnd == leaderEnd ? now : hadAll ? row.AskedAt : row.CaughtUpAt,
            LeaderEnd = leaderEnd,
        });
    }

    private void Keep(ReplicaProgress row)
    {
        if (_rows.Count < Limits.QuorumReplicas || _rows.ContainsKey(row.Replica.Node.Value))
        {
            _rows[row.Replica.Node.Value] = row;
        }
    }
}
