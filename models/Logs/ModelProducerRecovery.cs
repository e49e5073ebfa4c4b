using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>
/// Checks the producer state that a log reloads on recovery or truncation, after compaction or retention has
/// removed batches (KAFKA-5490). Several results are valid, because the log may load a snapshot of any age
/// and replay the remaining batches above it.
/// </summary>
/// <param name="history">All batches that were appended and not truncated.</param>
/// <param name="left">The batches that remain in the log.</param>
internal sealed class ModelProducerRecovery(ModelHistory history, IReadOnlyList<ModelBatch> left)
{
    private const int Remembered = 5;

    public string? Problem(IReadOnlyList<ModelKnown> found)
    {
        var all = history.Producers;
        if (found.FirstOrDefault(one => all.Find(one.Id) is null) is { } unknown)
        {
            return $"{unknown} never wrote to the log";
        }
        foreach (var producer in all.All)
        {
            var known = found.FirstOrDefault(one => one.Id == producer.Id);
            if ((ProblemOfEnd(producer, known) ?? ProblemOf(known)) is { } problem)
            {
                return $"{problem}: {known}, last {string.Join(" ", known?.Last ?? [])}";
            }
        }
        return null;
    }

    /// <summary>
    /// Checks that the producer can continue, and that a retry of its last batch is detected.
    /// </summary>
    private string? ProblemOfEnd(ModelProducer producer, ModelKnown? known)
    {
        // The producer's last batch may be missing from the log. Compaction may have removed it while the
        // producer had a newer batch, and a truncation may then have removed the newer batch.
        var last = producer.Last.Count > 0 ? producer.Last[^1].BaseOffset : Offset.None;
        if (left.Any(batch => batch.BaseOffset == last && batch.IsOf(producer.Id)))
        {
            if (known is not { Last.Count: > 0 }
                || known.Epoch != producer.Epoch
                || known.Last[^1].BaseOffset != last)
            {
                return $"the state of producer {producer.Id} lacks the batch at {last}";
            }
        }
        var marker = left.LastOrDefault(batch => batch.Marker is not null && batch.IsOf(producer.Id));
        if (marker is not null
            && (known is null || known.CoordinatorEpoch < marker.Marker!.CoordinatorEpoch))
        {
            return $"the state of producer {producer.Id} lacks the marker at {marker.BaseOffset}";
        }
        if (producer.Last.Count == 0 && marker?.Stamp!.Epoch == producer.Epoch
            && known?.Epoch != producer.Epoch)
        {
            return $"the state of producer {producer.Id} lacks epoch {producer.Epoch}";
        }
        // Compaction may have removed the transaction's first batch because of a marker that was later
        // truncated.
        var isStartRemoved = left.All(batch => batch.BaseOffset != producer.OpenSince)
            && (known?.OpenSince is not { } since || since > producer.OpenSince);
        return known?.OpenSince == producer.OpenSince || isStartRemoved
            ? null
            : $"the transaction of producer {producer.Id} is not open since {producer.OpenSince}";
    }

    /// <summary>
    /// Checks that the state lists only batches that existed, and skips none that is still in the log.
    /// </summary>
    private string? ProblemOf(ModelKnown? known)
    {
        if (known is null)
        {
            return null;
        }
        var own = history.Versions.Where(batch => batch.IsOf(known.Id)).ToList();
        var isTrue = known.Last.All(sent => own.Exists(batch =>
            !batch.IsControl && batch.Stamp!.Epoch == known.Epoch && ModelSent.Of(batch) == sent));
        if (!isTrue || known.Last.Zip(known.Last.Skip(1)).Any(static pair =>
            pair.First.EndOffset > pair.Second.BaseOffset))
        {
            return "the producer state lists a batch that never existed";
        }
        var from = known.Last.Count == Remembered ? known.Last[0].BaseOffset : Offset.Zero;
        var run = left.Where(batch => batch.IsOf(known.Id) && batch.BaseOffset >= from)
            .Reverse()
            .TakeWhile(batch => batch.Stamp!.Epoch == known.Epoch)
            .Where(static batch => !batch.IsControl);
        if (run.FirstOrDefault(batch => known.Last.All(sent => sent.BaseOffset != batch.BaseOffset))
            is { } missing)
        {
            return $"the producer state lacks the batch at {missing.BaseOffset}";
        }
        return own.Exists(batch => batch.MaxTimestampMs == known.LastTimestampMs)
            ? null
            : "the last timestamp matches no batch";
    }
}
