using System;
using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>A record on its way through the transforms. A tombstone has no value and no schema.</summary>
internal sealed record ConnectRecord(string Topic, ConnectValue? Key, ConnectValue? Value)
{
    public IReadOnlyList<(string Name, ConnectValue Value)> Headers { get; init; } = [];

    public long? Partition { get; init; }

    public long? TimestampMs { get; init; }

    public bool IsTombstone => Value?.Content is null;

    /// <summary>The value if it still is Debezium's envelope; otherwise null.</summary>
    public ConnectValue? Envelope =>
        Value?.Schema.Name?.EndsWith(".Envelope", StringComparison.Ordinal) == true ? Value : null;

    /// <summary>The operation in the envelope; null without one.</summary>
    public RowOperation? Operation => Envelope?["op"].Content is string op ? (RowOperation)op[0] : null;
}
