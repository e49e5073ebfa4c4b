using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// One incarnation's access to a simulated log directory. Validates requests and submits them to the
/// <see cref="SimDisk"/>. Requests made after a crash never complete. An operation waits for earlier
/// operations on the file or directory that its path names at submission.
/// </summary>
internal sealed class ShardDisk(SimShard shard, SimDisk disk) : IDisk
{
    private readonly int _failedSyncsBefore = disk.FailedSyncs;    // failures before this process started

    public string Name => disk.Name;

    public string MountId => $"mount {disk.Mounts}";

    public bool IgnoresCase => disk.IgnoresCase;

    public bool HasFailedSync => disk.FailedSyncs > _failedSyncsBefore;

    public IWork? SyncFailed { get; set; }

    IVolume IDisk.Volume => disk.Volume;

    /// <summary>
    /// The callback that closes idle files. It never runs, because simulated file descriptors are unlimited.
    /// </summary>
    public IWork? IdleCloser { get; set; }

    public EngineOp<OpenedFile> Open(string path, OpenMode mode, long reserveBytes = 0)
    {
        Invariant.Assert(reserveBytes == 0 || mode == OpenMode.CreateEmpty);
        var open = new OpenOperation(shard, disk, Request(DiskRequestKind.Open, path), mode);
        AddLanesOf(open, path);
        Submit(open);
        return open.Result;
    }

    public EngineOp<IoResult> Write(IFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> pieces)
    {
        var handle = Own(file);
        var count = 0;
        for (var index = 0; index < pieces.Count; index++)
        {
            count += pieces[index].Length;
        }
        Invariant.Assert(offset >= 0 && offset <= handle.Node.ExpectedLength);
        if (shard.IsAlive)
        {
            handle.Node.ExpectedLength = Math.Max(handle.Node.ExpectedLength, offset + count);
        }
        var request = Request(DiskRequestKind.Write, file.Path, offset, count);
        return Submit(new WriteOperation(handle, request, pieces));
    }

    public EngineOp<IoResult> Read(IFile file, long offset, Memory<byte> into)
    {
        Invariant.Assert(offset >= 0);
        return Submit(new ReadOperation(
            Own(file), Request(DiskRequestKind.Read, file.Path, offset, into.Length), into));
    }

    public EngineOp<IoResult> Sync(IFile file) =>
        Submit(new SyncOperation(Own(file), Request(DiskRequestKind.Sync, file.Path), () => SyncFailed));

    EngineOp<IoResult> IDisk.SyncTogether(IReadOnlyList<IFile> files, IReadOnlyList<IFile> mustExist)
    {
        if (!shard.MayAct())
        {
            return new EngineOp<IoResult>(shard);
        }
        foreach (var file in mustExist)
        {
            _ = Own(file);
        }
        var shared = new SharedSync(shard, disk, files.Count);
        shared.CompleteIfDone();
        foreach (var file in files)
        {
            var request = Request(DiskRequestKind.Sync, file.Path);
            _ = Submit(new SyncOperation(Own(file), request, () => SyncFailed, shared));
        }
        return shared.Result;
    }

    public EngineOp<IoResult> Truncate(IFile file, long length)
    {
        var handle = Own(file);
        Invariant.Assert(length >= 0 && length <= handle.Node.ExpectedLength);
        if (shard.IsAlive)
        {
            handle.Node.ExpectedLength = length;
        }
        return Submit(new TruncateOperation(handle, Request(DiskRequestKind.Truncate, file.Path, length)));
    }

    public void Close(IFile file)
    {
        if (shard.MayAct())
        {
            Own(file).IsOpen = false;
        }
    }

    public EngineOp<IoResult> Rename(string from, string to)
    {
        Invariant.Assert(to.Length > 0);
        var rename = new RenameOperation(shard, disk, Request(DiskRequestKind.Rename, from), to);
        AddLanesOf(rename, from);
        AddLanesOf(rename, to);
        return Submit(rename);
    }

    public EngineOp<IoResult> Delete(string path)
    {
        var delete = new DeleteOperation(shard, disk, Request(DiskRequestKind.Delete, path));
        AddLanesOf(delete, path);
        return Submit(delete);
    }

    public EngineOp<IoResult> CreateDirectory(string path)
    {
        var request = Request(DiskRequestKind.CreateDirectory, path);
        var create = new CreateDirectoryOperation(shard, disk, request);
        AddLanesOf(create, path);
        return Submit(create);
    }

    public EngineOp<IoResult> SyncDirectory(string path)
    {
        var sync = new SyncDirectoryOperation(shard, disk, Request(DiskRequestKind.SyncDirectory, path));
        AddLane(sync, disk.Tree.FindDirectory(path) ?? disk.Tree.Root);
        return Submit(sync);
    }

    public EngineOp<Listing> List(string directory)
    {
        var list = new ListOperation(shard, disk, Request(DiskRequestKind.List, directory));
        AddLane(list, disk.Tree.FindDirectory(directory) ?? disk.Tree.Root);
        Submit(list);
        return list.Result;
    }

    public EngineOp<string> FilesId() => Tell($"copy {disk.Copies}");

    public EngineOp<string> CreationId() => Tell($"unpacked {disk.UnpackCount}");

    public IKeptNumber Keep(string name) => disk.Kept.Keep(shard, name);

    public EngineOp<DiskSpace> Space() => Tell(disk.Space());

    private EngineOp<T> Tell<T>(T fact)
    {
        var told = new EngineOp<T>(shard);
        if (shard.MayAct())
        {
            told.Complete(fact);
        }
        return told;
    }

    private static void AddLane(DiskOperation operation, DiskNode? node)
    {
        if (node is not null && !operation.Lanes.Contains(node.Lane))
        {
            operation.Lanes.Add(node.Lane);
        }
    }

    /// <summary>
    /// Orders the operation after others on the path's parent directory and on its current file.
    /// </summary>
    private void AddLanesOf(DiskOperation operation, string path)
    {
        Invariant.Assert(path.Length > 0);
        AddLane(operation, disk.Tree.FindDirectory(DiskTree.ParentOf(path)) ?? disk.Tree.Root);
        AddLane(operation, disk.Tree.Find(path));
    }

    private EngineOp<IoResult> Submit(PlainOperation operation)
    {
        Submit((DiskOperation)operation);
        return operation.Result;
    }

    private void Submit(DiskOperation operation)
    {
        if (shard.MayAct())
        {
            disk.Submit(operation);
        }
    }

    private SimFile Own(IFile file)
    {
        var handle = (SimFile)file;
        Invariant.Assert(ReferenceEquals(handle.Disk, disk) && ReferenceEquals(handle.Owner, shard));
        Invariant.Assert(handle.IsOpen);
        return handle;
    }

    private DiskRequest Request(DiskRequestKind kind, string path, long offset = 0, int count = 0) =>
        new(shard.Id.Node, disk.Name, kind, path, offset, count);
}
