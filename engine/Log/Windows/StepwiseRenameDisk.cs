using System;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Renames a directory file by file, and makes that look atomic. A journal file names both directories during
/// the move, and its deletion commits the rename. If a crash or an error leaves the journal behind, the files
/// move back before the next operation. Operations on paths run one at a time, so none sees half a directory.
/// </summary>
internal sealed class StepwiseRenameDisk(IShard shard, IDisk below) : DiskLayer(shard, below)
{
    private const string Journal = WindowsDisk.RenameJournal;

    private EngineOp<bool>? _last;    // completes when the newest operation has ended
    private bool _mayHaveJournal = true;

    protected override async EngineTask<T> Run<T>(
        Func<EngineOp<T>> start, Func<T, IoStatus> statusOf, T failed)
    {
        var (earlier, own) = (_last, new EngineOp<bool>(Shard));
        _last = own;
        if (earlier is { IsCompleted: false })
        {
            await earlier;
        }
        _mayHaveJournal = _mayHaveJournal && !await Undo();
        var result = _mayHaveJournal ? failed : await start();
        own.Complete(true);
        return result;
    }

    protected override async EngineTask<IoResult> RenameBelow(string from, string to)
    {
        var renamed = await Below.Rename(from, to);
        if (renamed.Status != IoStatus.NotMovable)
        {
            return renamed;
        }
        Shard.Trace.Mark("directory-moved-by-file");
        _mayHaveJournal = await AtomicText.Write(Below, Journal, $"{from}\n{to}\n") != IoStatus.Ok
            || !await Move(from, to)
            || !await DeleteJournal();
        return new IoResult(_mayHaveJournal ? IoStatus.Failed : IoStatus.Ok);
    }

    private async EngineTask<bool> Undo()
    {
        var (status, text) = await AtomicText.Read(Below, Journal);
        if (status == IoStatus.NotFound)
        {
            // A killed process may have deleted the journal without a sync. A power cut must not revive it.
            return (await Below.SyncDirectory("")).Status is IoStatus.Ok or IoStatus.NotFound;
        }
        Shard.Trace.Mark("directory-move-undone");
        return text?.Split('\n') is [var from, var to, ""] && await Move(to, from) && await DeleteJournal();
    }

    private async EngineTask<bool> Move(string from, string to)
    {
        var listing = await Below.List(from);
        if (listing.Status != IoStatus.Ok)
        {
            return listing.Status == IoStatus.NotFound && await SyncParentOf(from);
        }
        var isOk = (await Below.CreateDirectory(to)).IsOk && await SyncParentOf(to);
        foreach (var name in listing.Names)
        {
            isOk = isOk && (name.EndsWith('/')
                ? await Move($"{from}/{name[..^1]}", $"{to}/{name[..^1]}")
                : (await Below.Rename($"{from}/{name}", $"{to}/{name}")).IsOk);
        }

        // The sync covers a rename that a killed process left unsynced.
        return isOk && (await Below.SyncDirectory(to)).IsOk
            && (await Below.Delete(from)).IsOk && await SyncParentOf(from);
    }

    private async EngineTask<bool> DeleteJournal() =>
        (await Below.Delete(Journal)).IsOk && await SyncParentOf(Journal);

    private async EngineTask<bool> SyncParentOf(string path) =>
        (await Below.SyncDirectory(path[..Math.Max(path.LastIndexOf('/'), 0)])).IsOk;
}
