using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// A disk on top of another. It intercepts the operations on paths, and forwards all others.
/// </summary>
internal abstract class DiskLayer(IShard shard, IDisk below) : IDisk
{
    public string Name => below.Name;

    public string MountId => below.MountId;

    public bool EndsCacheWithMount => below.EndsCacheWithMount;

    public bool IgnoresCase => below.IgnoresCase;

    public bool HasFailedSync => below.HasFailedSync;

    public IWork? SyncFailed { get => below.SyncFailed; set => below.SyncFailed = value; }

    public IWork? IdleCloser { get => below.IdleCloser; set => below.IdleCloser = value; }

    IVolume? IDisk.Volume => below.Volume;

    protected IShard Shard => shard;

    protected IDisk Below => below;

    public EngineOp<OpenedFile> Open(string path, OpenMode mode, long reserveBytes = 0) => AsOperation(Run(
        () => below.Open(path, mode, reserveBytes), static it => it.Status, new(IoStatus.Failed, null)));

    public EngineOp<Listing> List(string directory) => AsOperation(
        Run(() => below.List(directory), static it => it.Status, new(IoStatus.Failed, [], [], [])));

    public EngineOp<IoResult> Rename(string from, string to) => Run(() => AsOperation(RenameBelow(from, to)));

    public EngineOp<IoResult> Delete(string path) => Run(() => below.Delete(path));

    public EngineOp<IoResult> CreateDirectory(string path) => Run(() => below.CreateDirectory(path));

    public EngineOp<IoResult> SyncDirectory(string path) => Run(() => below.SyncDirectory(path));

    public EngineOp<IoResult> Write(IFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> pieces) =>
        below.Write(file, offset, pieces);

    public EngineOp<IoResult> WriteOn(
        IShard lender, IFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> pieces) =>
        below.WriteOn(lender, file, offset, pieces);

    public EngineOp<IoResult> Read(IFile file, long offset, Memory<byte> into) =>
        below.Read(file, offset, into);

    public EngineOp<IoResult> Sync(IFile file) => below.Sync(file);

    EngineOp<IoResult> IDisk.SyncTogether(IReadOnlyList<IFile> files, IReadOnlyList<IFile> mustExist) =>
        below.SyncTogether(files, mustExist);

    public EngineOp<IoResult> Truncate(IFile file, long length) => below.Truncate(file, length);

    public void Close(IFile file) => below.Close(file);

    public EngineOp<string> FilesId() => below.FilesId();

    public EngineOp<string> CreationId() => below.CreationId();

    public IKeptNumber Keep(string name) => below.Keep(name);

    public EngineOp<DiskSpace> Space() => below.Space();

    /// <summary>Runs one operation on a path. Returns <paramref name="failed"/> to give up.</summary>
    protected abstract EngineTask<T> Run<T>(Func<EngineOp<T>> start, Func<T, IoStatus> statusOf, T failed);

    protected abstract EngineTask<IoResult> RenameBelow(string from, string to);

    private EngineOp<IoResult> Run(Func<EngineOp<IoResult>> start) =>
        AsOperation(Run(start, static it => it.Status, new(IoStatus.Failed)));

    private EngineOp<T> AsOperation<T>(EngineTask<T> task)
    {
        var operation = new EngineOp<T>(shard);
        _ = Complete();
        return operation;

        async EngineTask Complete() => operation.Complete(await task);
    }
}
