using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>Checks that compaction never advances beyond the written end of the log.</summary>
internal sealed class CleaningStaysInLog : ILogPromise
{
    public const string PromiseId = "P7";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is LogCleaned;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is LogCleaned cleaned && cleaned.CleanedEnd > log.WrittenEnd
            ? $"compaction passed the written end: it reached {cleaned.CleanedEnd}, "
                + $"with {log.WrittenEnd} written"
            : null;
}
