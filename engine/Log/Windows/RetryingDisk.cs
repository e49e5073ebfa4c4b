using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Repeats an operation while its file is in use, for example by a virus scanner.</summary>
internal sealed class RetryingDisk(IShard shard, IDisk below) : DiskLayer(shard, below)
{
    private const long PauseMaxMs = 50;

    /// <summary>
    /// About ten seconds. A deadline would also count the time in which the machine sleeps.
    /// </summary>
    private const int AttemptsMax = 200;

    protected override async EngineTask<T> Run<T>(
        Func<EngineOp<T>> start, Func<T, IoStatus> statusOf, T failed)
    {
        var pause = new DoublingPause(firstMs: 1, PauseMaxMs);
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var result = await start();
            if (statusOf(result) != IoStatus.InUse)
            {
                return result;
            }
            Shard.Trace.Mark("file-in-use");
            await Shard.Delay(pause.NextMs());
        }
        return failed;
    }

    protected override async EngineTask<IoResult> RenameBelow(string from, string to)
    {
        var renamed = await Below.Rename(from, to);
        if (renamed.Status == IoStatus.InUse
            && to.EndsWith(LogFileNames.DeletedSuffix, StringComparison.Ordinal))
        {
            // A slow reader may hold an older segment of this name. That can be deleted, but not replaced.
            await Below.Delete(to);
        }
        return renamed;
    }
}
