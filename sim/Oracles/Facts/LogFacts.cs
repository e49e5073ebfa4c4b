using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>Recognizes the trace events of a partition's log that oracles check.</summary>
internal static class LogFacts
{
    /// <summary>Returns the partition of such an event, or null for any other event.</summary>
    public static TopicPartition? PartitionOf(ITraceEvent happened) => happened switch
    {
        BatchAppended fact => fact.Partition,
        LogWritten fact => fact.Partition,
        LogSynced fact => fact.Partition,
        LogOpened fact => fact.Partition,
        LogTruncating fact => fact.Partition,
        LogTruncated fact => fact.Partition,
        SegmentsDeleted fact => fact.Partition,
        LogStartMoved fact => fact.Partition,
        LogCleaned fact => fact.Partition,
        CleanedSegmentWritten fact => fact.Partition,
        _ => null,
    };
}
