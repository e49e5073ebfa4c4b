using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;

namespace Testbed.Node.Coordinators;

/// <summary>A list of coordinator records that are appended atomically.</summary>
/// <param name="Records">The serialized keys and values. A null value is a tombstone.</param>
/// <param name="WhenCommitted">Called once, when the records are committed or the write fails.</param>
internal sealed record CoordinatorWrite(
    IReadOnlyList<(byte[] Key, byte[]? Value)> Records, Action<ErrorCode> WhenCommitted)
{
    /// <summary>The total size of the keys and values, without record overhead.</summary>
    public int SizeBytes { get; } =
        Records.Sum(static record => record.Key.Length + (record.Value?.Length ?? 0));
}
