using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>Checks that retention never moves the log start beyond the written end of the log.</summary>
internal sealed class DeletionStaysInLog : ILogPromise
{
    public const string PromiseId = "R1";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is SegmentsDeleted;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is SegmentsDeleted deleted && deleted.StartOffset > log.WrittenEnd
            ? $"retention passed the written end: up to {deleted.StartOffset}, with {log.WrittenEnd} written"
            : null;
}
