using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Node.Registry;

/// <summary>The state that the committed records of one topic give, up to <paramref name="End"/>.</summary>
internal sealed record RegistryView(Uuid TopicId, long End)
{
    /// <summary>The header by which Testbed's registry knows its own records.</summary>
    public const string OwnHeader = "testbed";

    public RegistryState State { get; private init; } = new();

    /// <summary>The leader epoch of the last batch, by which a leader detects lost records.</summary>
    public int LastEpoch { get; private init; } = -1;

    /// <summary>The end of the last record that another program has written; 0 if there is none.</summary>
    public long ForeignEnd { get; private init; }

    /// <summary>Whether Testbed's registry has written a record.</summary>
    public bool HasOwnRecords { get; private init; }

    /// <summary>The end of the last batch in or before which compaction has removed a record.</summary>
    public long CompactedEnd { get; private init; }

    /// <summary>The invalid or overruled records that no later one has replaced, by their keys.</summary>
    public ImmutableSortedDictionary<string, RegistryRecordSkipped> Skipped { get; private init; } =
        ImmutableSortedDictionary.Create<string, RegistryRecordSkipped>(StringComparer.Ordinal);

    /// <summary>Replays fetched batches, up to the first one that cannot be read.</summary>
    public RegistryView After(ReadOnlySpan<byte> fetched, IShard shard)
    {
        var (view, unpacked) = (this, new ByteBuffer(shard.Buffers));
        List<RegistryRecordSkipped> skipped = [];
        var batches = new RecordBatchReader(fetched);
        while (batches.TryRead(out var batch) && view.After(batch, unpacked, shard, skipped) is { } next)
        {
            view = next;
            unpacked.Clear();
        }
        unpacked.Release();
        if (skipped is [var first, ..])
        {
            shard.Trace.Emit(first with { Count = skipped.Count });
        }
        return view;
    }

    private static bool IsOwn(in RecordView record)
    {
        var headers = record.Headers.GetEnumerator();
        return headers.MoveNext() && Ascii.Equals(headers.Current.Key, OwnHeader);
    }

    private static RegistryState Apply(
        RegistryState state, RecordBatch batch, in RecordView record, List<RegistryRecordSkipped> skipped)
    {
        var offset = batch.OffsetOf(record);
        try
        {
            var replay = new RegistryReplay(
                new(TextOf(record.Key) ?? "", TextOf(record.Value)), offset, batch.TimestampOf(record));
            var next = replay.ApplyTo(state);
            if (replay.Conflict is { } conflict)
            {
                skipped.Add(new RegistryRecordSkipped(offset, conflict, Count: 1));
            }
            return next;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            skipped.Add(new RegistryRecordSkipped(offset, error.Message, Count: 1));
            return state;
        }
    }

    private static string? TextOf(OptionalBytes it) => it.IsNull ? null : Encoding.UTF8.GetString(it.Bytes);

    private RegistryView? After(
        RecordBatch batch, ByteBuffer unpacked, IShard shard, List<RegistryRecordSkipped> skipped)
    {
        var bytesMax = shard.Memory.WholeBatchBytes / 4;    // a record is copied several times
        if (!batch.IsCrcValid
            || RecordBody.Open(batch, unpacked, bytesMax, out var body) != DecompressStatus.Ok)
        {
            return null;
        }
        var (state, foreignEnd, hasOwn, byKey) = (State, ForeignEnd, HasOwnRecords, Skipped);
        var records = new RecordReader(body, batch.RecordsCount);
        while (!batch.Attributes.IsControl && records.TryRead(out var record))
        {
            if (batch.OffsetOf(record) is var offset && offset >= End)
            {
                var (key, count) = (TextOf(record.Key) ?? "", skipped.Count);
                state = Apply(state, batch, record, skipped);
                byKey = skipped.Count > count && !record.Value.IsNull
                    ? byKey.SetItem(key, skipped[^1])
                    : byKey.Remove(key);
                foreignEnd = IsOwn(record) ? foreignEnd : offset + 1;
                hasOwn |= IsOwn(record);
            }
        }
        return records.Fault != RecordFault.None ? null : this with
        {
            State = state,
            Skipped = byKey,
            End = Math.Max(End, batch.LastOffset + 1),
            LastEpoch = batch.PartitionLeaderEpoch,
            ForeignEnd = foreignEnd,
            HasOwnRecords = hasOwn,
            CompactedEnd = End + batch.RecordsCount <= batch.LastOffset ? batch.LastOffset + 1 : CompactedEnd,
        };
    }
}
