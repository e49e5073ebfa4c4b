using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// One log directory on the machine's file system. Operations run on the disk's own thread in the order they
/// were asked for, and complete on the shard.
/// </summary>
/// <remarks>
/// The exception does most of the work: a write of at most 1 MiB or a read of at most 64 KiB, of a file with
/// nothing queued, runs at once on the shard's thread, because the page cache takes the bytes in less time
/// than handing them over. When that takes long (the kernel holds writers back, the bytes are not in memory),
/// the next second's all go to the disk's thread. And what needs a descriptor waits until one is free.
/// </remarks>
public sealed class FileDisk : IDisk, IWork
{
    private const FileShare Anyone = FileShare.ReadWrite | FileShare.Delete;    // .lock guards the directory

    private readonly ShardHost _shard;
    private readonly DirectoryNames _names;
    private readonly bool _portable;
    private readonly DiskThread _thread;
    private readonly NameJobs _nameJobs;
    private readonly HashSet<LogFile> _open = [];    // handles not given back yet
    private KeptNumbers? _kept;                      // once the engine keeps one
    private long _busyUntilMs;                       // by TickCount64: nothing runs at once before
    private bool? _ignoresCase;
    private string? _lastFailure;                    // written by both threads
    private volatile bool _hasFailedSync;            // the same

    internal FileDisk(ShardHost shard, string root, bool portable)
    {
        _shard = shard;
        _portable = portable;
        _names = new DirectoryNames(this, root, portable);
        _thread = new DiskThread($"disk {root}", shard.Fail);
        _nameJobs = new NameJobs(shard, _thread, root);
        Name = root;
    }

    public string Name { get; }

    /// <summary>Read when it is first asked for: the directory may be made after this object.</summary>
    public string MountId => field ??= _portable ? "" : MountIdentity.Of(Name);

    /// <summary>Found out when it is first asked for, by the names that are there.</summary>
    public bool IgnoresCase => _ignoresCase ??= _names.IgnoreCase();

    public bool EndsCacheWithMount => MountIdentity.IsOfFileSystem(MountId);

    public bool HasFailedSync => _hasFailedSync;

    public IWork? SyncFailed { get; set; }

    public IWork? IdleCloser { get; set; }

    /// <summary>
    /// What failed last and why, for messages; null while nothing has. Any thread may read it.
    /// </summary>
    public string? LastFailure => Volatile.Read(ref _lastFailure);

    public EngineOp<OpenedFile> Open(string path, OpenMode mode, long reserveBytes = 0)
    {
        Invariant.Assert(reserveBytes == 0 || mode == OpenMode.CreateEmpty);
        var name = _names.Of(path);
        return EnqueueName(
            () => OpenContents(path, name, mode, reserveBytes),
            opened =>
            {
                if (opened.File is LogFile file)
                {
                    _open.Add(file);
                }
            });
    }

    public EngineOp<IoResult> Write(IFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> pieces)
    {
        var log = Own(file);
        var size = LogFile.DiskFile.SizeOf(pieces);
        Invariant.Assert(offset >= 0 && offset <= log.LengthAsked);
        log.Ask(Math.Max(log.LengthAsked, offset + size));
        if (size > NetLimits.InlineWriteMaxBytes || !MayRunInline(log))
        {
            return EnqueueWrite(log, offset, pieces);
        }
        var beganMs = Environment.TickCount64;
        var result = log.Contents.Write(offset, pieces);
        return CompleteInline(log, result, beganMs);
    }

    public EngineOp<IoResult> Read(IFile file, long offset, Memory<byte> into)
    {
        var log = Own(file);
        Invariant.Assert(offset >= 0);
        if (into.Length > NetLimits.InlineReadMaxBytes || !MayRunInline(log))
        {
            return EnqueueRead(log, offset, into);
        }
        var beganMs = Environment.TickCount64;
        var result = log.Contents.Read(offset, into);
        return CompleteInline(log, result, beganMs);
    }

    public EngineOp<IoResult> Sync(IFile file)
    {
        var log = Own(file);
        return Enqueue(log, log.Contents.Sync);
    }

    public EngineOp<IoResult> Truncate(IFile file, long length)
    {
        var log = Own(file);
        Invariant.Assert(length >= 0 && length <= log.LengthAsked);
        log.Ask(length);
        return Enqueue(log, () => log.Contents.Truncate(length));
    }

    public void Close(IFile file) => Own(file).Close();

    public EngineOp<IoResult> Rename(string from, string to)
    {
        _ = (_names.Of(from), _names.Of(to));
        return EnqueueName(() => _names.Rename(from, to), null);
    }

    public EngineOp<IoResult> Delete(string path)
    {
        _ = _names.Of(path);
        return EnqueueName(() => _names.Delete(path), null);
    }

    public EngineOp<IoResult> CreateDirectory(string path)
    {
        _ = _names.OfDirectory(path);
        return EnqueueName(() => _names.CreateDirectory(path), null);
    }

    public EngineOp<IoResult> SyncDirectory(string path)
    {
        _ = _names.OfDirectory(path);
        return EnqueueName(() => _names.SyncDirectory(path), null);
    }

    public EngineOp<Listing> List(string directory)
    {
        _ = _names.OfDirectory(directory);
        return EnqueueName(() => _names.List(directory), null);
    }

    public EngineOp<string> FilesId()
    {
        _kept ??= new KeptNumbers(this);    // its file is one of those that the name stands for
        return EnqueueName(() => _portable ? "" : FilesIdentity.Of(Name), null);
    }

    public IKeptNumber Keep(string name) => (_kept ??= new KeptNumbers(this)).Keep(name);

    public EngineOp<DiskSpace> Space() => EnqueueName(_names.Space, null);

    /// <summary>A write may take long now.</summary>
    internal bool IsBusy => Environment.TickCount64 < _busyUntilMs;

    /// <summary>A failure has been noted: the trace hears of it on the shard.</summary>
    void IWork.Run(long token)
    {
        if (_shard.Trace.IsListening)
        {
            _shard.Trace.Emit(new DiskOperationFailed(Name, LastFailure!));
        }
    }

    /// <summary>Any thread: notes what failed and says what the engine is told.</summary>
    internal IoStatus Failed(string what, Exception error)
    {
        var status = DiskFailures.StatusOf(error);
        if (status != IoStatus.NotFound)
        {
            Note($"{what}: {error.Message}");
        }
        return status;
    }

    /// <summary>The same for a sync.</summary>
    internal IoStatus FailedSync(string what, Exception error)
    {
        _hasFailedSync = true;
        if (SyncFailed is { } listener)
        {
            _shard.Post(listener, 0);
        }
        return Failed(what, error);
    }

    internal void Note(string failure)
    {
        Volatile.Write(ref _lastFailure, failure);
        _shard.Post(this, 0);
    }

    /// <summary>Nobody needs the handle any longer.</summary>
    internal void GiveBack(LogFile file)
    {
        _open.Remove(file);
        _thread.Add(new CloseJob(file.Handle));
    }

    /// <summary>
    /// Finishes what was asked for, but for what waits for a descriptor, completes nothing of it, and closes
    /// all files.
    /// </summary>
    internal void Stop()
    {
        _thread.Stop();
        _kept?.Dispose();
        foreach (var file in _open)
        {
            file.Handle.Dispose();
        }
    }

    private LogFile Own(IFile file)
    {
        var log = file as LogFile;
        Invariant.Assert(_shard.IsOnShard);
        Invariant.Assert(log is not null && log.IsOf(this));
        return log;
    }

    private bool MayRunInline(LogFile file)
    {
        Invariant.Assert(!file.IsClosed);
        return file.QueuedCount == 0 && !IsBusy;
    }

    private EngineOp<IoResult> CompleteInline(LogFile file, IoResult result, long beganMs)
    {
        var nowMs = Environment.TickCount64;
        if (nowMs - beganMs >= NetLimits.InlineSlowMs)
        {
            _busyUntilMs = nowMs + NetLimits.InlineRestMs;
            _shard.Trace.Mark("net.disk-busy");
        }
        file.CompleteInline();
        var op = new EngineOp<IoResult>(_shard);
        op.Complete(result);
        return op;
    }

    // Apart, so that only queued operations pay for a closure.
    private EngineOp<IoResult> EnqueueWrite(
        LogFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> pieces) =>
        Enqueue(file, () => file.Contents.Write(offset, pieces));

    private EngineOp<IoResult> EnqueueRead(LogFile file, long offset, Memory<byte> into) =>
        Enqueue(file, () => file.Contents.Read(offset, into));

    private EngineOp<IoResult> Enqueue(LogFile file, Func<IoResult> execute)
    {
        Invariant.Assert(_shard.IsOnShard);
        file.BeginQueued();
        var lengthAfter = 0L;
        var op = new EngineOp<IoResult>(_shard);
        _thread.Add(new DiskJob<IoResult>(
            _shard,
            op,
            () =>
            {
                var result = execute();
                lengthAfter = file.Contents.Length;
                return result;
            },
            _ => file.EndQueued(lengthAfter)));
        return op;
    }

    private EngineOp<T> EnqueueName<T>(Func<T> execute, Action<T>? finish)
    {
        Invariant.Assert(_shard.IsOnShard);
        var op = new EngineOp<T>(_shard);
        _nameJobs.Add(new DiskJob<T>(_shard, op, execute, finish));
        return op;
    }

    private OpenedFile OpenContents(string path, string name, OpenMode mode, long reserveBytes)
    {
        var how = mode switch
        {
            OpenMode.Existing => FileMode.Open,
            OpenMode.OpenOrCreate => FileMode.OpenOrCreate,
            _ => FileMode.Create,
        };
        try
        {
            var handle = reserveBytes > 0 ? TryReserve(name, how, reserveBytes) : null;
            handle ??= File.OpenHandle(name, how, FileAccess.ReadWrite, Anyone);
            var contents = new LogFile.DiskFile(this, handle, path, _portable);
            return new OpenedFile(IoStatus.Ok, new LogFile(this, path, contents));
        }
        catch (Exception error) when (DiskFailures.IsForEngine(error))
        {
            return new OpenedFile(Failed($"open {path}", error), null);
        }
    }

    /// <summary>
    /// Opens a file and sets space aside for it; null when that fails, or when it would take more than half
    /// of the free space from all other files. Such a file grows as it is written.
    /// </summary>
    private SafeFileHandle? TryReserve(string name, FileMode how, long reserveBytes)
    {
        var space = _names.Space();
        if (space != DiskSpace.Unknown && reserveBytes > space.UsableBytes / 2)
        {
            return null;
        }
        try
        {
            return File.OpenHandle(
                name, how, FileAccess.ReadWrite, Anyone, FileOptions.None, reserveBytes);
        }
        catch (Exception error) when (DiskFailures.IsForEngine(error))
        {
            return null;    // whatever else is wrong shows when the file is opened without the space
        }
    }
}
