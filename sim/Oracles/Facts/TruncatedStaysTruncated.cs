using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a reopened log has no records that were truncated or never appended. An empty log may start at
/// a higher offset, because the node may have crashed just after replacing the log with a snapshot.
/// </summary>
internal sealed class TruncatedStaysTruncated : ILogPromise
{
    public const string PromiseId = "S8";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is LogOpened;

    public string? Judge(LogLedger log, ITraceEvent happened) =>
        happened is LogOpened opened
        && log.IsOpen
        && opened.EndOffset > Offset.Max(log.End, opened.StartOffset)
            ? $"removed records reappeared: the log ended at {log.End}, "
                + $"and at {opened.EndOffset} after a start"
            : null;
}
