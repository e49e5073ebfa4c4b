using System.Runtime.InteropServices;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Node.Replication;

/// <summary>
/// Testbed's extension of Produce: the leader appends a batch only if its log ends at the tagged field
/// ExpectedEnd. The batch travels with base offset -1, so that a leader which ignores the tag refuses it.
/// </summary>
internal static class ConditionalAppend
{
    /// <summary>The error if the log ends at another offset.</summary>
    public const ErrorCode Lost = ErrorCode.OffsetOutOfRange;

    /// <summary>Half of what the indexes of a segment can span.</summary>
    public const int SkippedOffsetsMax = 1 << 30;

    /// <summary>
    /// Asks the leader to leave offsets without records, as compaction does. A restore needs that to keep the
    /// offsets of the later records.
    /// </summary>
    public static ProduceRequestPartitionProduceData Skipping(int count, long expectedEnd) =>
        new() { Records = RecordData.Empty, ExpectedEnd = expectedEnd, SkippedOffsets = count };

    /// <summary>Appends the empty batch that spans the skipped offsets.</summary>
    public static AppendedBatch Skip(Partition partition, IBuffers buffers, int count)
    {
        Invariant.Assert(count is > 0 and <= SkippedOffsetsMax);
        var builder = new RecordBatchBuilder(buffers);
        builder.Begin(new RecordBatchOptions { LastOffsetDelta = count - 1 });
        var batch = builder.Build();
        var appended = partition.Append(batch.Memory, batch.Lease);
        batch.Release();
        builder.Release();
        return appended;
    }

    public static ProduceRequestPartitionProduceData Of(byte[] batch, long expectedEnd)
    {
        RecordBatchPatch.SetBaseOffset(batch, -1);
        return new() { Records = RecordData.Copied(batch), ExpectedEnd = expectedEnd };
    }

    /// <summary>Uncommitted batches count, because they may still be committed.</summary>
    public static bool Holds(Partition partition, long expectedEnd) =>
        partition.Log.EndOffset.Value == expectedEnd;

    /// <summary>Checks the condition, and makes the batch an ordinary one if the condition holds.</summary>
    public static bool TryAdmit(Partition partition, ProduceRequestPartitionProduceData part)
    {
        if (!Holds(partition, part.ExpectedEnd))
        {
            return false;
        }
        if (part.Records.SizeBytes >= BatchLayout.Records)
        {
            RecordBatchPatch.SetBaseOffset(MemoryMarshal.AsMemory(part.Records.Memory).Span, 0);
        }
        return true;
    }
}
