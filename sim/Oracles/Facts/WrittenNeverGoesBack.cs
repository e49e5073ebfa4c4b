using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that each write advances the written end offset, but not beyond the appended end.
/// </summary>
internal sealed class WrittenNeverGoesBack : ILogPromise
{
    public const string PromiseId = "S9";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is LogWritten;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is LogWritten written && (written.EndOffset <= log.WrittenEnd || written.EndOffset > log.End)
            ? $"the written end offset is out of range: {written.EndOffset} after {log.WrittenEnd}, "
                + $"with {log.End} appended"
            : null;
}
