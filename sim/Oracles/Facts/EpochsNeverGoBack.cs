using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that the leader epochs of appended batches never decrease, even across restarts. The check starts
/// over after a truncation, or after a crash that lost batches.
/// </summary>
internal sealed class EpochsNeverGoBack : ILogPromise
{
    public const string PromiseId = "L3";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is BatchAppended;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is BatchAppended batch && batch.Epoch < log.Epoch
            ? $"the leader epoch decreased: {batch.Epoch} came after {log.Epoch}"
            : null;
}
