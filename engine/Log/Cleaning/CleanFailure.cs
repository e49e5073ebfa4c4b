using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The reason why a compaction cannot continue, as a status and as a message.</summary>
internal sealed record CleanFailure(CleanStatus Status, IoStatus Io, string Reason)
{
    public static CleanFailure OfDisk(IoStatus io, string reason) => new(CleanStatus.DiskFailed, io, reason);

    public static CleanFailure Of(CleanStatus status, string reason) => new(status, IoStatus.Ok, reason);
}
