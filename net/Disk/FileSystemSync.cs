using System;
using System.Diagnostics;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Runs syncfs(2) on a further thread, so that the <see cref="SyncThread"/> can stop waiting for it. After
/// one that came too late, it pauses, because the file system then has other writers.
/// </summary>
/// <remarks>
/// A syncfs reports the error of any file on the file system, also of another program's. It does not name the
/// file, and reports the error only once, so no later syncfs proves anything about that file. After a failure
/// this class therefore makes no further call. Each file is then synced alone, and reports its own error.
/// </remarks>
internal sealed class FileSystemSync(ShardHost shard, FileDisk disk) : IDiskJob
{
    /// <summary>The pause after a late syncfs is so many times as long as that syncfs.</summary>
    private const int PauseFactor = 8;

    private static readonly bool ReportsErrors =
        OperatingSystem.IsLinux() && Environment.OSVersion.Version >= new Version(5, 8);

    private readonly DiskThread _thread = new($"syncfs {disk.Name}", shard.Fail);
    private readonly object _gate = new();    // used with Monitor, and guards the fields below
    private SafeFileHandle? _running;         // a file on the file system, while a syncfs runs
    private bool _isAwaited;
    private bool _hasFailed;
    private long _pauseEnd;                   // a timestamp of Stopwatch

    /// <summary>
    /// Linux reports the errors of a syncfs since version 5.8. Other file systems than the local ones that
    /// <see cref="MountIdentity"/> knows may ignore the call, as those of FUSE do.
    /// </summary>
    public bool IsSafe => ReportsErrors && disk.EndsCacheWithMount;

    /// <summary>Returns whether a syncfs has begun and succeeded during this call.</summary>
    public bool TrySync(SafeFileHandle file, TimeSpan patience)
    {
        lock (_gate)
        {
            if (_hasFailed || _running is not null || Stopwatch.GetTimestamp() < _pauseEnd)
            {
                return false;
            }
            (_running, _isAwaited) = (file, true);
            _thread.Add(this);
            Monitor.Wait(_gate, patience);
            _isAwaited = false;
            return _running is null && !_hasFailed;
        }
    }

    public void Stop() => _thread.Stop();

    public void Execute()
    {
        var (began, hasFailed) = (Stopwatch.GetTimestamp(), false);
        try
        {
            if (!OperatingSystem.IsLinux())
            {
                throw new InvariantException("syncfs needs Linux");
            }
            LinuxFiles.SyncFileSystem(_running!);
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            hasFailed = true;
        }
        var ended = Stopwatch.GetTimestamp();
        lock (_gate)
        {
            (_running, _hasFailed) = (null, hasFailed);
            _pauseEnd = _isAwaited ? 0 : ended + ((ended - began) * PauseFactor);
            Monitor.Pulse(_gate);
        }
    }
}
