using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Sim.Formats;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise R1: retention deletes no record that is younger than retention.ms by all brokers' clocks.
/// Exceptions are records that a client deleted, and logs whose size is still at least retention.bytes
/// afterwards. Also removes deleted records from the expected state.
/// </summary>
internal sealed class RetentionOracle(ExpectedState expected) : IOracle
{
    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case SegmentsDeleted deleted when UncompactedTopicOf(deleted.Partition) is { } topic:
                OnDeleted(world, node, topic, deleted);
                break;
            case LogOpened opened when UncompactedTopicOf(opened.Partition) is { } topic:
                OnStart(world, topic, opened.Partition.Partition, opened.StartOffset.Value);
                break;
            case LogStartMoved moved when UncompactedTopicOf(moved.Partition) is { } topic
                && (topic.Plan.Number("retention.bytes") is not >= 0 || expected.Oracles.Audit is not null):
                OnStart(world, topic, moved.Partition.Partition, moved.StartOffset.Value);
                break;
            default:
                break;
        }
    }

    /// <summary>For a tiered topic, whose deletions <see cref="TierOracles"/> judges.</summary>
    public void OnDeleting(TopicPartition partition, Offset start) =>
        expected.Find(partition.Topic)?.Histories.ElementAtOrDefault(partition.Partition)
            ?.OnDeletedBelow(start.Value);

    /// <summary>The histories stay in force after a trial's damage, so they need each deletion.</summary>
    private ExpectedTopic? UncompactedTopicOf(TopicPartition partition) =>
        expected.Find(partition.Topic) is { Histories.Count: > 0, Plan.IsTiered: false } topic
        && (!expected.IsDamaged || expected.ExcuseFor(topic.Name) == Excuse.None)
            ? topic
            : null;

    private void OnDeleted(World world, NodeId node, ExpectedTopic topic, in SegmentsDeleted deleted)
    {
        var partition = deleted.Partition;
        var dateMs = BrokerWallClocks.LatestMs(world);
        if (FirstYoung(topic, partition.Partition, deleted.StartOffset.Value, dateMs) is { } young
            && !IsTooMuch(topic.Plan, world.Node(node), deleted))
        {
            var words = $"{partition}: retention deleted a record too early: offset "
                + $"{young.Offset}, {dateMs - young.TimestampMs} ms old";
            world.Fail(new BrokenPromise("R1", words), node);
        }
        world.Trace.Mark(node, "retention-deleted");
        topic.Histories[partition.Partition].OnDeletedBelow(deleted.StartOffset.Value);
        if (expected.HasOneCopy(topic.Plan))
        {
            topic.OnDeleted(partition.Partition, deleted.StartOffset);    // no other replica has the records
        }
    }

    /// <summary>
    /// Accounts for deletions that are not reported, because the disk is slow or the node has crashed.
    /// Only the <see cref="LogAudit"/> can tell whether retention.bytes justifies them.
    /// </summary>
    private void OnStart(World world, ExpectedTopic topic, int index, long start)
    {
        if (topic.Plan.Number("retention.bytes") is >= 0
            || FirstYoung(topic, index, start, BrokerWallClocks.LatestMs(world)) is null)
        {
            topic.Histories[index].OnDeletedBelow(start);
        }
    }

    /// <summary>
    /// Whether retention.bytes justifies the deletion, because the log still has that size. The size is not
    /// checked if several segments were deleted, because the later ones may have expired by age.
    /// </summary>
    private static bool IsTooMuch(TopicPlan topic, SimNode node, in SegmentsDeleted deleted) =>
        topic.Number("retention.bytes") is { } bytes and >= 0
        && (deleted.Count > 1
            || SegmentNames.SizeOf(StoredLogLocation.Find(node, deleted.Partition)) >= bytes);

    private StoredTime? FirstYoung(ExpectedTopic topic, int index, long end, long dateMs)
    {
        var retentionMs = topic.Plan.Number("retention.ms") is { } told and >= 0 ? told : long.MaxValue;
        foreach (var stored in topic.Times[index].Between(topic.Histories[index].OwedFrom, end))
        {
            if (dateMs - stored.TimestampMs <= retentionMs)
            {
                return stored;
            }
        }
        return null;
    }
}
