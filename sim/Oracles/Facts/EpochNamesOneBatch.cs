using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a leader epoch and an offset always identify the same batch on all nodes, even after data
/// loss. A leader must not reuse an offset within its epoch, and followers must append the leader's batches.
/// Otherwise a record lost in a power cut is mistaken for a later record at the same offset (KAFKA-10527).
/// </summary>
/// <remarks>
/// This holds because a leader epoch is durable in the metadata log before it is used.
/// <see cref="MetadataIsTheSame"/> makes the same check for the metadata log itself.
/// </remarks>
internal sealed class EpochNamesOneBatch : ILogPromise
{
    public const string PromiseId = "L4";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is BatchAppended;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is BatchAppended batch
        && !log.Epochs.Has(batch)
        && log.Epochs.HasAssigned(batch.Epoch, batch.BaseOffset)
            ? $"an offset was reused: epoch {batch.Epoch} assigned {batch.BaseOffset} to two batches"
            : null;
}
