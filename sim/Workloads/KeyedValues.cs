using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise P1: a record that survives compaction keeps its value, its timestamp and its acknowledged
/// offset.
/// </summary>
internal sealed class KeyedValues(string name)
{
    private readonly Dictionary<(long Key, long Number), Sent> _sent = [];

    /// <summary>The records whose offsets are known, with their timestamps.</summary>
    public StoredTimes Times { get; } = new();

    public void OnSent(long key, long number, in ProducerRecord record) =>
        _sent.Add((key, number), new Sent(ContentOf(record.Value), record.TimestampMs.GetValueOrDefault()));

    public void OnAcknowledged(long key, long number, Offset offset)
    {
        var sent = _sent[(key, number)];
        sent.Offset = offset;
        Times.Add(offset.Value, sent.TimestampMs);
    }

    /// <summary>
    /// Compares a consumed record with the sent one. The caller has checked that it was sent.
    /// </summary>
    public BrokenPromise? OnRead(long key, long number, in ConsumedRecord record, bool isDamaged = false)
    {
        var sent = _sent[(key, number)];
        var wrong = (sent.Content != ContentOf(record.Value), sent.TimestampMs != record.TimestampMs) switch
        {
            (true, _) => "another value",
            (_, true) => $"timestamp {record.TimestampMs}, not {sent.TimestampMs}",
            _ when isDamaged => null,    // no checksum covers a batch's offset, and compaction allows gaps
            _ when sent.Offset is { } told && told != record.Offset => $"offset {record.Offset}, not {told}",
            _ => null,
        };
        return wrong is null
            ? null
            : new BrokenPromise("P1", $"{name}: value {number} of key {key} was read with {wrong}");
    }

    private static ulong ContentOf(System.ReadOnlyMemory<byte>? value) =>
        StableHash.Finish(WorkloadRecord.Add(StableHash.Seed, value));

    private sealed class Sent(ulong content, long timestampMs)
    {
        public ulong Content => content;

        public long TimestampMs => timestampMs;

        public Offset? Offset { get; set; }
    }
}
