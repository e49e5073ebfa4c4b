using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Records;

namespace Testbed.Node.Repairs;

/// <summary>
/// Finds a record in which two replicas differ, although each may have compacted otherwise.
/// </summary>
/// <remarks>
/// It gets the records of both in the order of their offsets. Two records at one offset must be equal. A
/// record that only one replica has is suspect until something explains why compaction could remove it: a
/// later record of its key, or the abort of its transaction. Tombstones, markers and records without a key
/// need no explanation.
/// </remarks>
internal sealed class RecordDifferences
{
    /// <summary>Further suspects are overlooked. A later comparison meets other ones.</summary>
    private const int SuspectsMax = 100_000;

    private readonly SortedDictionary<uint, RecordSummary> _suspects = [];    // by key
    private readonly Dictionary<long, List<RecordSummary>> _undecided = [];    // by producer
    private int _undecidedCount;
    private Offset? _unequal;

    /// <summary>Whether the records that both replicas have must be added too.</summary>
    public bool HasSuspects => _suspects.Count > 0;

    public bool IsEmpty => _unequal is null && !HasSuspects;

    /// <summary>The first offset that differs, if no later record explains it.</summary>
    public Offset? First => _unequal ?? _suspects.Values
        .Where(it =>
            _undecided.GetValueOrDefault(it.Transaction) is not [var open, ..] || it.Offset < open.Offset)
        .Min(static it => (Offset?)it.Offset);

    public void Add(RecordSummary? own, RecordSummary? other)
    {
        var record = (own ?? other)!.Value;
        if (own is not null && other is not null && own != other)
        {
            _unequal ??= record.Offset;
        }
        if (record.Marker is { } marker)
        {
            Decide(record.Transaction, marker);
        }
        else if (record.Key is { } key)
        {
            _suspects.Remove(key);
            if ((own is null || other is null) && record.Value is not null
                && _suspects.Count + _undecidedCount < SuspectsMax)
            {
                Suspect(key, record);
            }
        }
    }

    private void Suspect(uint key, RecordSummary record)
    {
        _suspects[key] = record;
        if (record.Transaction >= 0)
        {
            _undecided.TryAdd(record.Transaction, []);
            _undecided[record.Transaction].Add(record);
            _undecidedCount++;
        }
    }

    private void Decide(long producer, ControlRecordType marker)
    {
        _undecided.Remove(producer, out var records);
        _undecidedCount -= records?.Count ?? 0;
        foreach (var record in marker == ControlRecordType.Commit ? [] : records ?? [])
        {
            if (_suspects.GetValueOrDefault(record.Key!.Value) == record)
            {
                _suspects.Remove(record.Key.Value);
            }
        }
    }
}

/// <summary>The fields of a record that compaction does not change.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Key">The checksum of its key, if it has one.</param>
/// <param name="Value">The checksum of its value, if it has one.</param>
/// <param name="TimestampMs">Its timestamp.</param>
internal readonly record struct RecordSummary(Offset Offset, uint? Key, uint? Value, long TimestampMs)
{
    /// <summary>The producer id of a transactional record; otherwise -1.</summary>
    public long Transaction { get; init; } = -1;

    /// <summary>Null unless it is a control record.</summary>
    public ControlRecordType? Marker { get; init; }

    public static RecordSummary Of(RecordBatch batch, in RecordView record) => new(
        new Offset(batch.OffsetOf(record)),
        record.Key.IsNull ? null : Crc32C.Of(record.Key.Bytes),
        record.Value.IsNull ? null : Crc32C.Of(record.Value.Bytes),
        batch.TimestampOf(record))
    {
        Transaction = batch.Attributes.IsTransactional ? batch.ProducerId : -1,
        Marker = batch.Attributes.IsControl
            && ControlRecordKey.TryRead(record.Key, out var key) ? key.Type : null,
    };
}
