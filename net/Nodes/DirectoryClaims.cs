using System;
using System.Collections.Generic;
using System.IO;
using System.Runtime.Versioning;
using Testbed.Node.Boot;

namespace Testbed.Net;

/// <summary>
/// Locks all log directories of a node, and creates those that are missing. <see cref="Undo"/> reverts these
/// changes if the start fails.
/// </summary>
internal sealed class DirectoryClaims
{
    private readonly List<DirectoryLock> _locks = [];
    private readonly List<string> _madeDirectories = [];    // parents first

    /// <summary>
    /// Creates and locks the directories. Returns null on success; otherwise an error message that names the
    /// setting and the fix.
    /// </summary>
    public string? Claim(IReadOnlyList<string> directories)
    {
        foreach (var directory in directories)
        {
            if (ClaimOne(directory) is { } problem)
            {
                return problem;
            }
        }
        return null;
    }

    /// <summary>Unlocks the directories and leaves their contents in place.</summary>
    public void Release()
    {
        foreach (var held in _locks)
        {
            held.Dispose();
        }
        _locks.Clear();
    }

    /// <summary>
    /// Unlocks the directories, and deletes the lock files and empty directories that this object created.
    /// </summary>
    public void Undo()
    {
        _locks.ForEach(held => Try(held.Undo));
        Release();
        _madeDirectories.Reverse();
        _madeDirectories.ForEach(directory => Try(() => Directory.Delete(directory)));
    }

    /// <summary>
    /// Runs an undo step and ignores I/O errors, because a directory may no longer be empty.
    /// </summary>
    private static void Try(Action undo)
    {
        try
        {
            undo();
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            return;
        }
    }

    private string? ClaimOne(string directory)
    {
        try
        {
            var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory));
            Make(path);
            if (OperatingSystem.IsLinux() && !File.Exists(Path.Combine(path, MetaProperties.FileName)))
            {
                SyncNames(path);
            }
        }
        catch (Exception error) when (DiskFailures.IsFailure(error))
        {
            return $"log.dirs: {directory} cannot be created: {error.Message}; name another directory";
        }
        var claim = DirectoryLock.Acquire(directory);
        if (claim.Lock is null)
        {
            return claim.Status == LockStatus.HeldByOther
                ? DirectoryPreflight.InUse(directory, claim.OwnerProcessId)
                : $"log.dirs: {directory} cannot be locked: {claim.Reason}; check its permissions";
        }
        _locks.Add(claim.Lock);
        PrivateFiles.Close(directory);
        return null;
    }

    /// <summary>
    /// Syncs all ancestors of a new log directory, so that its path survives a power failure. This includes
    /// existing ancestors, because an earlier start may have created them and then crashed.
    /// </summary>
    [SupportedOSPlatform("linux")]
    private static void SyncNames(string directory)
    {
        for (var parent = Path.GetDirectoryName(directory); parent is not null;
            parent = Path.GetDirectoryName(parent))
        {
            try
            {
                using var handle = LinuxFiles.OpenToRead(parent);
                LinuxFiles.Sync(handle);
            }
            catch (IOException error) when (error.HResult == LinuxCalls.ErrnoAccess)
            {
                // This user can traverse the directory but not read it, so assume that the broker created
                // nothing in it.
            }
        }
    }

    private void Make(string directory)
    {
        if (Directory.Exists(directory))
        {
            return;
        }
        Make(Path.GetDirectoryName(directory)!);
        Directory.CreateDirectory(directory);
        _madeDirectories.Add(directory);
    }
}
