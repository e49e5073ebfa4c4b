using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Runner;

/// <summary>A group's committed offset and lag in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Committed">The committed offset; null if there is none.</param>
/// <param name="End">The partition's latest offset; null if the lookup failed.</param>
/// <param name="Member">The member that the partition is assigned to; null if it is unassigned.</param>
internal sealed record GroupProgress(
    TopicPartition Partition, OffsetAndMetadata? Committed, Offset? End, GroupMemberDescription? Member)
{
    public long? Lag => End is { } end && Committed is { } committed ? end - committed.Offset : null;
}
