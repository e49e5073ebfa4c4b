using System.Linq;

namespace Testbed.Models.Logs;

/// <summary>Checks a batch that compaction has kept whole, in part, or as an empty header.</summary>
internal static class ModelCleanedBatch
{
    /// <summary>
    /// Describes an illegal change to the batch, or returns null. The caller checks which records must be
    /// kept or removed.
    /// </summary>
    public static string? Problem(
        ModelBatch batch, ModelBatch left, ModelRecordFate fate, ModelCleaning cleaning)
    {
        if (left.EndOffset != batch.EndOffset
            || left.Epoch != batch.Epoch
            || left.Stamp != batch.Stamp
            || left.IsControl != batch.IsControl)
        {
            return $"{left} has a different header than {batch}";
        }
        if (left.Records.FirstOrDefault(record => !batch.Records.Contains(record)) is { } unknown)
        {
            return $"{unknown} was not there before compaction";
        }
        if (left.Records.Count > 0 && left.Marker != batch.Marker)
        {
            return $"the marker at {batch.BaseOffset} has become {left.Marker}";
        }
        var horizonMs = HorizonOf(batch, left, fate, cleaning);
        if (left.HorizonMs != horizonMs)
        {
            return $"the delete horizon of the batch at {batch.BaseOffset} is {left.HorizonMs}, "
                + $"not {horizonMs}";
        }
        var isWhole = left.Records.Count == batch.Records.Count && left.HorizonMs == batch.HorizonMs;
        var latestMs = isWhole || left.Records.Count == 0
            ? batch.MaxTimestampMs
            : left.Records.Max(static record => record.TimestampMs);
        return left.MaxTimestampMs == latestMs
            ? null
            : $"the batch at {batch.BaseOffset} has max timestamp {left.MaxTimestampMs}, not {latestMs}";
    }

    /// <summary>
    /// Returns the expected delete horizon. It is set when compaction first maps a tombstone, or finds a
    /// marker whose transaction has no batches left.
    /// </summary>
    private static long? HorizonOf(
        ModelBatch batch, ModelBatch left, ModelRecordFate fate, ModelCleaning cleaning)
    {
        if (left.Records.Count == 0)
        {
            return null;
        }
        var begins = batch.IsControl
            ? fate.IsSettled(batch)
            : fate.IsMapped(batch) && left.Records.Any(static record => record.Value is null);
        return batch.HorizonMs ?? (begins ? cleaning.NowMs + cleaning.DeleteRetentionMs : null);
    }
}
