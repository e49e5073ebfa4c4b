using Testbed.Foundation;

namespace Testbed.Runner;

/// <summary>
/// The offset range to read from a partition. End is exclusive; null means to read without an end.
/// </summary>
internal sealed record ReadingPlan(TopicPartition Partition, Offset Begin, Offset? End);
