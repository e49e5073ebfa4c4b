using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Node.Quorum;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that recovery never truncates synced batches because an earlier batch is corrupt. The log must stay
/// offline or keep all intact batches. Only the batches of the last sync may be dropped, because corruption
/// there looks like a torn write. Logs that do not sync every write are exempt, because they cannot tell
/// which batches were synced.
/// </summary>
internal sealed class DamageIsNotTruncated(
    LogIdentities identities, Func<string, bool> isSyncedTopic) : IOracle
{
    public const string PromiseId = "S2";

    private readonly Dictionary<(int Node, TopicPartition Partition), SyncedGroups> _synced = [];

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case LogWritten { IsSynced: true } written when isSyncedTopic(written.Partition.Topic):
                Of(node, written.Partition).Ends.Add(written.EndOffset);
                break;
            case LogSynced synced when isSyncedTopic(synced.Partition.Topic):
                Of(node, synced.Partition).Ends.Add(synced.EndOffset);
                break;
            case LogTruncating truncation:
                RemoveAbove(Of(node, truncation.Partition).Ends, truncation.EndOffset);
                break;
            case LogTruncated truncated:    // below the target, if compaction has left a gap there
                RemoveAbove(Of(node, truncated.Partition).Ends, truncated.EndOffset);
                break;
            case SegmentsDeleted deleted:
                RemoveUpTo(Of(node, deleted.Partition).Ends, deleted.StartOffset);
                break;
            case QuorumLogSetAside:    // the files are kept
                _synced.Remove((node.Value, new TopicPartition(MetadataQuorum.Topic, 0)));
                break;
            case LogOpened opened:
                Judge(world, world.Node(node), opened);
                break;
            default:
                break;
        }
    }

    private static int RemoveAbove(List<Offset> ends, Offset last) => ends.RemoveAll(end => end > last);

    private static int RemoveUpTo(List<Offset> ends, Offset last) => ends.RemoveAll(end => end <= last);

    private void Judge(World world, SimNode node, in LogOpened opened)
    {
        var (groups, end) = (Of(node.Id, opened.Partition), opened.EndOffset);
        var identity = identities.Of(node, opened.Partition);
        if (groups.Identity != identity)
        {
            groups = new SyncedGroups(identity);
            _synced[(node.Id.Value, opened.Partition)] = groups;
        }
        var lost = RemoveAbove(groups.Ends, end);
        // Each flipped bit excuses the loss of one sync's batches. If any disk of the node may lose synced
        // data, every loss is excused. This log may have been recreated after that disk lost it.
        var isExcused = StoredLogLocation.Find(node, opened.Partition) is not { } location
            || node.Disks.Any(world.Damage.Forgets)
            || lost <= world.Damage.BitsRotten(location.Disk)
            || (world.Damage.BitsRotten(location.Disk) > 1 && HasCopy(location, opened));
        world.Promises.Count(PromiseId, Excuse.Damage.If(isExcused && lost > 0));
        if (!isExcused)
        {
            var words = $"{opened.Partition}: recovery truncated synced batches: the log ends at "
                + $"{end}, and {lost} groups of batches above that were synced";
            world.Fail(new BrokenPromise(PromiseId, words), node.Id);
        }
    }

    /// <summary>Two flipped bits can hide where the next batch starts. Recovery then keeps a copy.</summary>
    private static bool HasCopy(StoredLogLocation location, in LogOpened opened) =>
        location.Directory.Durable.ContainsKey(
            LogFileNames.OfSegment(opened.EndOffset, $"-{opened.DroppedBytes}{LogFileNames.TornSuffix}"));

    private SyncedGroups Of(NodeId node, TopicPartition partition)
    {
        if (!_synced.TryGetValue((node.Value, partition), out var groups))
        {
            groups = new SyncedGroups("");
            _synced.Add((node.Value, partition), groups);
        }
        return groups;
    }

    /// <summary>The end offset of each group of batches that were synced together.</summary>
    private sealed class SyncedGroups(string identity)
    {
        public string Identity => identity;

        public List<Offset> Ends { get; } = [];
    }
}
