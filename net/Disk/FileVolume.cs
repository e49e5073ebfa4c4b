using System;
using System.IO;
using System.Threading;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Holds space back from other programs as an allocated file in the log directory. Thread-safe.
/// </summary>
/// <param name="root">The log directory.</param>
/// <param name="canHold">False to measure only.</param>
internal sealed class FileVolume(string root, bool canHold) : IVolume
{
    /// <summary><see cref="FileDisk"/> omits this file from directory listings.</summary>
    public const string FileName = ".disk-reserve";

    /// <summary>Small steps keep a program that still fills the disk from taking all of the space.</summary>
    private const long ReleaseStepBytes = 16 * 1024;

    private readonly string _path = Path.Combine(root, FileName);
    private readonly Lock _lock = new();
    private long _heldBytes = canHold ? LengthOf(Path.Combine(root, FileName)) : 0;
    private bool _canHold = canHold;

    public long HeldBytes => Volatile.Read(ref _heldBytes);

    public DiskSpace Measure() => SpaceOf(root);

    public static DiskSpace SpaceOf(string directory)
    {
        try
        {
            if (OperatingSystem.IsLinux() && Environment.Is64BitProcess)
            {
                return LinuxFiles.SpaceOf(directory);
            }
            var drive = new DriveInfo(Path.GetFullPath(directory));    // Windows rejects a relative path
            return new DiskSpace(drive.TotalSize, drive.AvailableFreeSpace);
        }
        catch (Exception error) when (DiskFailures.IsFailure(error) || error is ArgumentException)
        {
            return DiskSpace.Unknown;    // a Windows network share has no drive
        }
    }

    public bool TryHold(long bytes)
    {
        lock (_lock)
        {
            try
            {
                if (_canHold && bytes + _heldBytes > 0 && !PathOperations.IsGone(root))
                {
                    Allocate(bytes);
                }
                return true;
            }
            catch (Exception error) when (DiskFailures.IsFailure(error))
            {
                return DiskFailures.StatusOf(error) != IoStatus.NoSpace;
            }
        }
    }

    /// <summary>
    /// Gives up held space if the error is a full disk. Returns true if the caller should repeat its call.
    /// </summary>
    public bool TryRelease(Exception error, long neededBytes = 0)
    {
        if (DiskFailures.StatusOf(error) != IoStatus.NoSpace)
        {
            return false;
        }
        lock (_lock)
        {
            try
            {
                return TryShrinkBy(neededBytes + ReleaseStepBytes);
            }
            catch (Exception other) when (DiskFailures.IsFailure(other))
            {
                return false;
            }
        }
    }

    /// <summary>Repeats a call that finds the disk full, as long as held space is left.</summary>
    public T Run<T>(Func<T> call)
    {
        while (true)
        {
            try
            {
                return call();
            }
            catch (IOException error) when (TryRelease(error))
            {
                // The disk may have room now.
            }
        }
    }

    /// <inheritdoc cref="Run{T}"/>
    public void Run(Action call) => Run(() =>
    {
        call();
        return true;
    });

    private static long LengthOf(string path) =>
        new FileInfo(path) is { Exists: true } file ? file.Length : 0;

    /// <summary>Also allocates the existing part, because a restored backup may have a sparse file.</summary>
    private void Allocate(long bytes)
    {
        using var file = Open(FileMode.OpenOrCreate);
        if (bytes > 0 && OperatingSystem.IsLinux() && !LinuxFiles.TryAllocate(file, bytes))
        {
            (_canHold, bytes) = (false, 0);
        }
        if (RandomAccess.GetLength(file) != bytes)
        {
            RandomAccess.SetLength(file, bytes);
        }
        Volatile.Write(ref _heldBytes, bytes);
    }

    /// <summary>Goes by the file's length, because a refused allocation may have taken some space.</summary>
    private bool TryShrinkBy(long bytes)
    {
        using var file = Open(FileMode.Open);
        var length = RandomAccess.GetLength(file);
        var left = long.Max(0, length - bytes);
        RandomAccess.SetLength(file, left);
        Volatile.Write(ref _heldBytes, left);
        return length > 0;
    }

    private SafeFileHandle Open(FileMode mode) =>
        File.OpenHandle(_path, mode, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
}
