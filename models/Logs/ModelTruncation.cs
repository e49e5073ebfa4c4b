using System.Linq;
using Testbed.Foundation;

namespace Testbed.Models.Logs;

/// <summary>The expected result of a log truncation.</summary>
/// <param name="End">The log end offset after the truncation.</param>
/// <param name="IsWhole">Whether the whole log is removed and restarts at <paramref name="End"/>.</param>
/// <param name="KnowsProducers">
/// For a truncation of the whole log, whether the log may keep the producer state of the batches below
/// <paramref name="End"/>, as it would after retention.
/// </param>
/// <param name="ChangesNothing">True if no batch is removed.</param>
internal sealed record ModelTruncation(
    Offset End, bool IsWhole, bool KnowsProducers = false, bool ChangesNothing = false)
{
    public static ModelTruncation Whole(Offset start, bool knowsProducers) =>
        new(start, IsWhole: true, knowsProducers);

    /// <summary>
    /// Describes a truncation of the batch that contains the target and of all later batches.
    /// </summary>
    public static ModelTruncation At(Offset target, ModelLog log)
    {
        if (target >= log.End)
        {
            return new ModelTruncation(log.End, IsWhole: false, ChangesNothing: true);
        }
        if (target <= log.Base)
        {
            return Whole(target, knowsProducers: true);
        }
        var kept = log.Batches.LastOrDefault(batch => batch.EndOffset <= target);
        return new ModelTruncation(kept?.EndOffset ?? log.Base, IsWhole: false);
    }
}
