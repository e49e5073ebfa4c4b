using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>The metadata that the producer state keeps for a batch, to detect duplicates.</summary>
public sealed record ModelSent(
    int FirstSequence, int LastSequence, Offset BaseOffset, Offset EndOffset, long TimestampMs)
{
    public static ModelSent Of(ModelBatch batch) => new(
        batch.Stamp!.FirstSequence,
        batch.Stamp.LastSequence,
        batch.BaseOffset,
        batch.EndOffset,
        batch.MaxTimestampMs);
}
