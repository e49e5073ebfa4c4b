using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>The result of an offset commit.</summary>
/// <param name="Error">None if all offsets were committed, otherwise the first error.</param>
/// <param name="MayBeStored">True if some or all offsets may have been committed despite the error.</param>
public readonly record struct CommitResult(ErrorCode Error, bool MayBeStored)
{
    public bool IsOk => Error == ErrorCode.None;

    /// <summary>The partitions that the coordinator rejected; empty if no response arrived.</summary>
    public IReadOnlyList<KeyValuePair<TopicPartition, ErrorCode>> Refused { get; init; } = [];
}
