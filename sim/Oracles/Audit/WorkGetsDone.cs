using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a node does its <see cref="DueWork"/>. Only the time in which the node is idle counts, so slow
/// disks and pauses need no other excuse.
/// </summary>
internal sealed class WorkGetsDone(World world)
{
    public const string PromiseId = "upkeep";

    private const long SlackMs = 1_200;
    private const int PostsPerSegment = 20;

    private Dictionary<(AuditedReplica, Instant, int, int, DueTask), long> _waitedMs = [];
    private Dictionary<(AuditedReplica, Instant, int, int, DueTask), long> _earlier = [];

    /// <summary>Restarts all waits, because a disk error may have made the node skip a turn.</summary>
    public void Restart() => _waitedMs.Clear();

    public void Look(AuditedNode node, long passedMs)
    {
        var replicas = node.Replicas.Where(static replica => replica.IsInUse).ToList();
        var isIdle = !node.Machine.IsPaused && node.Machine.Disks.All(static it => it.UnfinishedCount == 0)
            && !replicas.Exists(static one => one.Log.SegmentLock.IsTaken || one.Log.Compaction.IsRunning);
        var posts = PostsPerSegment * replicas.Sum(static replica => 1 + replica.Log.Store.Segments.Count);
        var slackMs = SlackMs
            + (posts * (world.Options.PostDelayTicksMax + world.Options.LateTicksMax) / Instant.TicksPerMs);
        (_earlier, _waitedMs) = (_waitedMs, _earlier);
        _waitedMs.Clear();
        foreach (var replica in replicas.Where(it => !it.Log.SegmentLock.IsTaken && !it.Partition.IsLocked))
        {
            var values = node.ValuesOf(replica.Partition.Name.Topic);
            foreach (var task in node.Work.Of(replica, values, node.IsBackedUp))
            {
                var key = (replica, replica.RebuiltAt, replica.TruncationCount, replica.Settings.Count, task);
                var waitedMs = _earlier.TryGetValue(key, out var ms) ? ms + (isIdle ? passedMs : 0) : 0;
                _waitedMs[key] = waitedMs;
                replica.Check(PromiseId, waitedMs - slackMs <= task.WithinMs ? null
                    : $"the node was idle for {waitedMs} ms, and did not {task.Verb} {task.Subject}");
            }
        }
    }
}
