using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>Reads what a consumer with isolation.level=read_committed can see of a partition now.</summary>
internal static class CommittedReads
{
    private const IsolationLevel Committed = IsolationLevel.ReadCommitted;

    /// <summary>Returns the records from an offset on, or from the log's start if that is later.</summary>
    /// <param name="cluster">The client.</param>
    /// <param name="partition">The partition.</param>
    /// <param name="from">The first offset.</param>
    /// <param name="timeoutMs">The limit for each step.</param>
    /// <param name="countMax">Reading ends early after so many records.</param>
    public static async EngineTask<LogPart> Read(
        ClusterClient cluster,
        TopicPartition partition,
        Offset from,
        long timeoutMs,
        int countMax = int.MaxValue)
    {
        var (admin, records) = (new Admin(cluster), new List<ConsumedRecord>());
        var start = await admin.ListOffset(partition, OffsetFinder.Earliest, Committed, timeoutMs);
        if (start.Error != ErrorCode.None)
        {
            return new(start.Error, records, from, from);
        }
        var end = await admin.ListOffset(partition, OffsetFinder.Latest, Committed, timeoutMs);
        var (error, next) = (end.Error, Offset.Max(start.Offset, from));
        if (error == ErrorCode.None && next < end.Offset)
        {
            var consumer = new PartitionConsumer(cluster, new() { Isolation = Committed, FetchWaitMs = 10 });
            var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
            consumer.Assign(partition, next);
            while (error == ErrorCode.None && next < end.Offset && records.Count < countMax)
            {
                var poll = await consumer.Poll(waitMs: 20);
                records.AddRange(poll.Records);
                next = consumer.Position(partition);
                error = cluster.Shard.Now < deadline ? poll.Error : ErrorCode.RequestTimedOut;
            }
            consumer.Close();
        }
        return new(error, records, next, end.Offset);
    }

    /// <summary>
    /// Describes a transaction that is open, and so hides all later records; otherwise null.
    /// </summary>
    public static async EngineTask<string?> DescribeOpenTransaction(
        ClusterClient cluster, TopicPartition partition, long timeoutMs)
    {
        var admin = new Admin(cluster);
        var end =
            await admin.ListOffset(partition, OffsetFinder.Latest, IsolationLevel.ReadUncommitted, timeoutMs);
        var stable = await admin.ListOffset(partition, OffsetFinder.Latest, Committed, timeoutMs);
        return (end.Error, stable.Error) is (ErrorCode.None, ErrorCode.None) && stable.Offset < end.Offset
            ? $"an open transaction hides the records of {partition} from offset {stable.Offset.Value} on"
            : null;
    }
}

/// <summary>The records that one read has returned.</summary>
/// <param name="Error">The reason if the read is incomplete.</param>
/// <param name="Records">The records, in the order of their offsets.</param>
/// <param name="Next">The offset at which a later read continues.</param>
/// <param name="End">The last stable offset when the read began.</param>
internal sealed record LogPart(ErrorCode Error, List<ConsumedRecord> Records, Offset Next, Offset End);
