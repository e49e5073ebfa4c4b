using System;
using System.Collections.Generic;

namespace Testbed.Testing;

/// <summary>A record that a test writes. Give its key and its value either as text or as bytes.</summary>
public sealed record NewRecord
{
    public string? Key { get; init; }

    /// <summary>A record without a value is a tombstone.</summary>
    public string? Value { get; init; }

    public byte[]? KeyBytes { get; init; }

    public byte[]? ValueBytes { get; init; }

    public IReadOnlyDictionary<string, string?> Headers { get; init; } = new Dictionary<string, string?>();

    /// <summary>Further headers, whose values are no text.</summary>
    public IReadOnlyDictionary<string, byte[]?> HeaderBytes { get; init; } =
        new Dictionary<string, byte[]?>();

    /// <summary>By default the key chooses the partition, as in Kafka's Java client.</summary>
    public int? Partition { get; init; }

    /// <summary>By default the current time.</summary>
    public DateTimeOffset? Timestamp { get; init; }
}
