using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>
/// The model log's current batches, its history of appended batches, and its leader epochs. Truncation also
/// removes batches from the history; compaction and retention do not.
/// </summary>
internal sealed class ModelContent
{
    private readonly List<ModelBatch> _batches = [];

    public IReadOnlyList<ModelBatch> Batches => _batches;

    public ModelHistory History { get; } = new();

    public ModelEpochs Epochs { get; } = new();

    /// <summary>Whether compaction or retention may have removed batches.</summary>
    public bool IsThinned { get; private set; }

    /// <summary>
    /// The base offset of the first segment, even if that segment's file does not exist yet.
    /// </summary>
    public Offset Base { get; private set; }

    public Offset End => _batches.Count == 0 ? Base : _batches[^1].EndOffset;

    public void Append(ModelBatch batch)
    {
        _batches.Add(batch);
        Epochs.Append(batch);
        History.Append(batch);
    }

    /// <summary>
    /// Removes all batches, so that the next record gets offset <paramref name="end"/>. With
    /// <paramref name="knowsProducers"/>, the history below that offset is kept.
    /// </summary>
    public void Clear(Offset end, bool knowsProducers)
    {
        _batches.Clear();
        Epochs.Clear();
        History.Truncate(knowsProducers ? end : Offset.Zero);
        IsThinned = History.Batches.Count > 0;
        Base = end;
    }

    /// <summary>Truncates to the offset. If no batch remains, the log also starts at that offset.</summary>
    public void Truncate(Offset end)
    {
        _batches.RemoveAll(batch => batch.EndOffset > end);
        Epochs.Truncate(end);
        History.Truncate(end);
        Base = _batches.Count == 0 ? end : Base;
    }

    /// <summary>
    /// Replaces batches with the content of compacted segments, which the caller has checked individually.
    /// Returns a violation if this changes the latest value of any key, otherwise null.
    /// </summary>
    /// <param name="segments">The segments after compaction, with all their batches.</param>
    /// <param name="then">
    /// The history when compaction started, which gives the outcomes of transactions.
    /// </param>
    /// <param name="start">The log start offset. Records below it are ignored.</param>
    public string? Adopt(IReadOnlyList<ModelSegment> segments, ModelHistory then, Offset start)
    {
        var known = ModelKeys.Of(_batches, then, start);
        foreach (var segment in segments)
        {
            var at = _batches.FindIndex(batch => batch.BaseOffset >= segment.Base);
            var count = _batches.RemoveAll(
                batch => batch.BaseOffset >= segment.Base && batch.EndOffset <= segment.End);
            _batches.InsertRange(count == 0 ? _batches.Count : at, segment.Batches);
        }
        IsThinned = true;
        History.OnCompacted(segments.SelectMany(static segment => segment.Batches));
        var now = ModelKeys.Of(_batches, then, start);
        return known.SequenceEqual(now)
            ? null
            : $"compaction changed the latest values: {string.Join("; ", known.Except(now))} has become "
                + string.Join("; ", now.Except(known));
    }

    /// <summary>
    /// Removes the batches below <paramref name="found"/>, the real log's first base offset after retention.
    /// Returns a violation if that offset has decreased or is above <paramref name="most"/>.
    /// </summary>
    public string? DeleteBelow(Offset found, Offset most)
    {
        if (found < Base || found > most)
        {
            return $"the first segment is {found}, not between {Base} and {most}";
        }
        IsThinned |= _batches.RemoveAll(batch => batch.BaseOffset < found) > 0;
        Base = found;
        return null;
    }
}
