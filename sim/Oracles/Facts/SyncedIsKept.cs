using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>Checks that a reopened log has all records that the node reported as synced.</summary>
internal sealed class SyncedIsKept : ILogPromise
{
    public const string PromiseId = "S1";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is LogOpened;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is LogOpened opened && opened.EndOffset < log.SyncedEnd
            ? $"synced records were lost in a restart: the log ends at {opened.EndOffset}, "
                + $"although all below {log.SyncedEnd} was synced"
            : null;
}
