using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Truncates a torn write after the last valid batch of a log. If the log syncs every write, the tail is
/// truncated only if a power failure can explain it. Other logs cannot tell synced data from torn data, so
/// their invalid tail is always truncated.
/// </summary>
internal sealed class LogTail(IShard shard, IDisk disk, LogSettings settings, LogState state)
{
    /// <summary>Truncates and syncs the segment. Returns an error message, or null.</summary>
    public async EngineTask<string?> Truncate(Segment segment, Offset expected)
    {
        var file = segment.File!;
        if (settings.SyncBeforeAcknowledge)
        {
            var examiner = new TailExaminer(shard, disk, file, segment.SizeBytes, expected);
            switch (await examiner.Run())
            {
                case TailVerdict.Damaged:
                    return $"has damaged bytes at {segment.SizeBytes} although a valid batch follows";
                case TailVerdict.Unreadable:
                    return "cannot be read";
                default:
                    break;
            }
        }
        shard.Trace.Mark("torn-tail-cut");
        state.DroppedBytes = file.Length - segment.SizeBytes;
        var truncated = await disk.Truncate(file, segment.SizeBytes);
        if (!truncated.IsOk)
        {
            return "cannot be truncated";
        }
        var synced = await disk.Sync(file);
        state.HasSyncFailed = !synced.IsOk;
        return synced.IsOk ? null : "cannot be synced";
    }
}
