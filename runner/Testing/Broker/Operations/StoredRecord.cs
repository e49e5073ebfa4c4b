using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;

namespace Testbed.Testing;

/// <summary>A committed record that a test has read.</summary>
public sealed class StoredRecord
{
    internal StoredRecord()
    {
    }

    public int Partition { get; internal init; }

    public long Offset { get; internal init; }

    public DateTimeOffset Timestamp { get; internal init; }

    /// <summary>The key as JSON if it has a registered schema, and otherwise as UTF-8 text.</summary>
    public string? Key { get; internal init; }

    /// <summary>The value, in the same way as <see cref="Key"/>. Null for a tombstone.</summary>
    public string? Value { get; internal init; }

    public byte[]? KeyBytes { get; internal init; }

    public byte[]? ValueBytes { get; internal init; }

    /// <summary>The headers as UTF-8 text. Of several with one name, the last counts.</summary>
    public IReadOnlyDictionary<string, string?> Headers => HeaderBytes.ToDictionary(
        static it => it.Key, static it => it.Value is null ? null : Encoding.UTF8.GetString(it.Value));

    public IReadOnlyDictionary<string, byte[]?> HeaderBytes { get; internal init; } =
        new Dictionary<string, byte[]?>();

    public override string ToString() => $"partition {Partition}, offset {Offset}: {Key} = {Value}";
}
