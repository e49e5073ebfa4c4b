using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// Checks the promises of a quorum (Raft, figure 3) against the full history of all replicas.
/// </summary>
internal sealed class RaftPromises(IReadOnlyList<RaftReplica> cluster)
{
    private readonly Dictionary<int, NodeId> _leaders = [];                     // by epoch
    private readonly Dictionary<(ReplicaKey, int), ReplicaKey> _votes = [];     // by voter and epoch

    // Hashes of the log up to there.
    private readonly Dictionary<(int, long), ulong> _written = [];              // by epoch and end
    private readonly SortedList<long, ulong> _committed = [];                   // by end
    private readonly Dictionary<SnapshotId, StoredSnapshot> _snapshots = [];

    public Offset CommittedEnd => _committed.Count == 0 ? Offset.Zero : new Offset(_committed.Keys[^1]);

    /// <summary>A voter gives one vote an epoch, whatever happens to it.</summary>
    public void OnVote(ReplicaKey voter, LeaderEpoch epoch, ReplicaKey candidate)
    {
        if (!_votes.TryAdd((voter, epoch.Value), candidate) && _votes[(voter, epoch.Value)] != candidate)
        {
            Break($"vote safety: {voter.Node} votes twice in epoch {epoch}");
        }
    }

    /// <summary>Forgets the votes on a lost disk. The other promises do not depend on them.</summary>
    public void OnDiskLost(ReplicaKey voter)
    {
        foreach (var vote in _votes.Keys.Where(vote => vote.Item1 == voter).ToList())
        {
            _votes.Remove(vote);
        }
    }

    /// <summary>
    /// An epoch has one leader, and it has everything that was committed when it was elected.
    /// </summary>
    public void OnLeader(NodeId leader, LeaderEpoch epoch, Offset committed, RaftDisk disk)
    {
        if (!_leaders.TryAdd(epoch.Value, leader))
        {
            Break($"election safety: {_leaders[epoch.Value]} and {leader} both win epoch {epoch}");
        }
        if (committed > disk.Beginning.End && disk.HashAt(committed) != _committed[committed.Value])
        {
            Break($"leader completeness: {leader} wins epoch {epoch} without all below {committed}");
        }
    }

    /// <summary>Epoch and offset name one batch, and the log before it, for ever.</summary>
    public void OnAppended(NodeId node, StoredEntry entry)
    {
        var key = (entry.Batch.Epoch.Value, entry.End.Value);
        if (!_written.TryAdd(key, entry.PrefixHash) && _written[key] != entry.PrefixHash)
        {
            Break($"log matching: {node} has another log up to {entry.End} in epoch {entry.Batch.Epoch}");
        }
    }

    /// <summary>Checks that all replicas commit the same entries.</summary>
    public void OnCommitted(NodeId node, RaftDisk disk, Offset end)
    {
        foreach (var entry in disk.Entries)
        {
            if (entry.End <= end
                && !_committed.TryAdd(entry.End.Value, entry.PrefixHash)
                && _committed[entry.End.Value] != entry.PrefixHash)
            {
                Break($"state machine safety: {node} commits something else up to {entry.End}");
            }
        }
    }

    /// <summary>Checks that the leader's committed entries are durable on a majority of the voters.</summary>
    public void OnMajority(RaftReplica leader)
    {
        var end = leader.Core.HighWatermark;
        var hash = leader.Disk.HashAt(end);
        var voters = leader.Core.Voters;
        var count = cluster.Count(one => voters.Has(one.Key)
            && one.Disk.FlushedEnd >= end
            && (one.Disk.Beginning.End >= end || one.Disk.HashAt(end) == hash));
        if (count < voters.Majority)
        {
            Break($"durable majority: {end} is on the disks of {count} of {voters.Count} voters");
        }
    }

    /// <summary>Nothing is cut off that was committed anywhere.</summary>
    public void OnTruncating(NodeId node, RaftDisk disk, Offset end)
    {
        foreach (var entry in disk.Entries)
        {
            if (entry.End > end && _committed.GetValueOrDefault(entry.End.Value) == entry.PrefixHash)
            {
                Break($"truncation: {node} cuts off {entry.End}, which is committed");
            }
        }
    }

    /// <summary>A snapshot stands for a committed log; two of one name are the same.</summary>
    public void OnSnapshot(StoredSnapshot snapshot)
    {
        if (!_snapshots.TryAdd(snapshot.Id, snapshot)
            && _snapshots[snapshot.Id].PrefixHash != snapshot.PrefixHash)
        {
            Break($"snapshots: two different ones are called {snapshot.Id}");
        }
    }

    public StoredSnapshot Snapshot(SnapshotId id) => _snapshots[id];

    private static void Break(string promise) => throw new PromiseBrokenException(promise);
}
