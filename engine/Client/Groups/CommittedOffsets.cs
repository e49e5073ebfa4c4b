using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The committed offsets of a group. Partitions without a committed offset are omitted. Empty after an error.
/// </summary>
public readonly record struct CommittedOffsets(
    ErrorCode Error, SortedDictionary<TopicPartition, OffsetAndMetadata> Offsets)
{
    public bool IsOk => Error == ErrorCode.None;

    /// <summary>
    /// The partitions whose topic id the coordinator does not know, because the topic was deleted or
    /// recreated.
    /// </summary>
    internal IReadOnlyList<TopicPartition> Unknown { get; init; } = [];

    internal static CommittedOffsets Failed(ErrorCode error) => new(error, []);
}
