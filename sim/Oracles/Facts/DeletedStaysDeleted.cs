using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that the log start offset does not decrease, so deleted records do not reappear. After a crash it
/// may fall only to the end offset of the reopened log.
/// </summary>
internal sealed class DeletedStaysDeleted : ILogPromise
{
    public const string PromiseId = "R2";

    public string Id => PromiseId;

    public bool Concerns(ITraceEvent happened) => happened is LogOpened or SegmentsDeleted;

    public string? Judge(LogLedger log, ITraceEvent happened) => happened switch
    {
        // A power cut may lose all remaining unsynced records, so the log may end below its old start.
        LogOpened opened => Compare(Offset.Min(log.Start, opened.EndOffset), opened.StartOffset),
        SegmentsDeleted deleted => Compare(log.SegmentStart, deleted.StartOffset),
        _ => null,
    };

    private static string? Compare(Offset before, Offset start) => start < before
        ? $"deleted records reappeared: the log begins at {start}, and began at {before}"
        : null;
}
