using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise P4: a tombstone stays for delete.retention.ms after compaction first processes it
/// (KIP-534). A consumer that reads the log from the beginning within that time then sees the deletion.
/// </summary>
/// <remarks>
/// The trace does not show when a compaction started. The lower bound used here is the later of the batch's
/// append and the end of the previous compaction on that node. The earliest bound of all replicas counts,
/// because replicas copy the delete horizon with the batch.
/// </remarks>
internal sealed class TombstonesStay(ExpectedState expected) : IOracle
{
    private const long DefaultRetentionMs = 86_400_000;

    private readonly OrderedMap<(TopicPartition Partition, int Node), Log> _logs = [];

    AppendEvents IOracle.Reads => AppendEvents.Batches;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case BatchAppended batch when IsCompacted(batch.Partition):
                Of(batch.Partition, node).Appends.Add((batch.BaseOffset, batch.EndOffset, time));
                break;
            case LogCleaned log when IsCompacted(log.Partition):
                Of(log.Partition, node).OnCleaned(log.CleanedEnd, time);
                break;
            case CleanedSegmentWritten(var partition, var start) when IsCompacted(partition):
                Of(partition, node).OnSegmentWritten(start, time);
                break;
            case LogOpened log when IsCompacted(log.Partition) && Of(log.Partition, node).IsCleaning:
                // An interrupted compaction may have come further than the next one will.
                Of(log.Partition, node).OnCleaned(log.EndOffset, time);
                break;
            case TombstoneRemoved tombstone when IsCompacted(tombstone.Partition)
                && world.Promises.Judges("P4", expected.ExcuseFor(tombstone.Partition.Topic)):
                Check(world, world.Node(node), tombstone);
                break;
            default:
                break;
        }
    }

    private void Check(World world, SimNode node, in TombstoneRemoved tombstone)
    {
        var topic = expected.Topic(tombstone.Partition.Topic).Plan;
        var retentionMs = topic.Number("delete.retention.ms") ?? DefaultRetentionMs;
        var passedAfter = world.Now;
        foreach (var (replica, log) in _logs)
        {
            if (replica.Partition == tombstone.Partition && log.PassedAfter(tombstone.Offset) is { } after)
            {
                passedAfter = Instant.Min(passedAfter, after);
            }
        }
        var knownMs = world.Now.MsSince(passedAfter);
        var longestMs = knownMs + knownMs * NodeClock.DriftPpmMax / 1_000_000 + 1
            + BrokerWallClocks.SpreadMs(world);
        if (longestMs < retentionMs && !expected.IsChurned(topic))
        {
            var words = $"{tombstone.Partition}: a tombstone must stay {retentionMs} ms after compaction: "
                + $"offset {tombstone.Offset} was removed after {longestMs} ms at most";
            world.Fail(new BrokenPromise("P4", words), node.Id);
        }
    }

    private bool IsCompacted(TopicPartition partition) =>
        expected.Find(partition.Topic) is { Plan.IsCompacted: true };

    private Log Of(TopicPartition partition, NodeId node)
    {
        if (!_logs.TryGetValue((partition, node.Value), out var log))
        {
            log = new Log();
            _logs.Add((partition, node.Value), log);
        }
        return log;
    }

    private sealed class Log
    {
        private (Offset Base, Offset LogEnd, Instant At)? _written;    // last by an unfinished compaction

        public List<(Offset Base, Offset End, Instant At)> Appends { get; } = [];

        public List<(Offset End, Instant At)> Cleanings { get; } = [];

        public bool IsCleaning => _written is not null;

        public void OnSegmentWritten(Offset start, Instant now)
        {
            if (_written is { } last && start <= last.Base)
            {
                OnCleaned(last.LogEnd, last.At);    // the earlier compaction was interrupted
            }
            _written = (start, Appends is [.., var newest] ? newest.End : start, now);
        }

        public void OnCleaned(Offset end, Instant now)
        {
            Cleanings.Add((end, now));
            _written = null;
        }

        /// <summary>
        /// Returns a lower bound for the start of the first compaction of this offset; null if the node never
        /// had the offset. Uses the first append, because a replica that was since removed and recreated may
        /// have passed its delete horizon on.
        /// </summary>
        public Instant? PassedAfter(Offset offset)
        {
            var index = Appends.FindIndex(batch => batch.Base <= offset && offset < batch.End);
            if (index < 0)
            {
                return null;
            }
            var appended = Appends[index].At;
            var first = Cleanings.FindIndex(cleaning => cleaning.End > offset);
            var before = first < 0 ? Cleanings.Count - 1 : first - 1;
            return before >= 0 && Cleanings[before].At > appended ? Cleanings[before].At : appended;
        }
    }
}
