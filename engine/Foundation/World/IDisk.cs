using System;
using System.Collections.Generic;

namespace Testbed.Foundation;

/// <summary>
/// Asynchronous file access to one log directory. Paths are relative to it and use '/' as the separator.
/// Operations complete through the shard's queue: in call order for one file, and in any order across files.
/// Writes survive a process crash. Only synced data and the entries of synced directories survive a machine
/// crash.
/// </summary>
/// <remarks>
/// An operation that runs out of file descriptors has no effect and is retried until one is free. The caller
/// sees only a delay. Idle files are closed to free descriptors (see <see cref="IdleCloser"/>).
/// </remarks>
public interface IDisk
{
    /// <summary>The directory as written in log.dirs, for use in messages.</summary>
    string Name { get; }

    /// <summary>
    /// Identifies the current mount of the directory's volume, uniquely within one boot
    /// (<see cref="IShard.BootId"/>). A remounted volume may have lost unsynced data. Empty if the operating
    /// system provides no id.
    /// </summary>
    string MountId { get; }

    /// <summary>
    /// True if a changed <see cref="MountId"/> proves that the page cache was dropped. This does not hold for
    /// an overlay file system, which still shows the cached files of the underlying volume after a remount.
    /// </summary>
    bool EndsCacheWithMount => true;

    /// <summary>
    /// Returns an id that changes when the directory's files are replaced by a copy, such as a restored
    /// backup, even without a remount. Empty if the implementation cannot detect this.
    /// </summary>
    EngineOp<string> FilesId();

    /// <summary>
    /// Like <see cref="FilesId"/>, but changes only if the files are created anew, and not with their owner.
    /// </summary>
    EngineOp<string> CreationId() => FilesId();

    /// <summary>
    /// Returns the number stored under this name in the log directory. Its value survives a process restart
    /// but is not synced.
    /// </summary>
    IKeptNumber Keep(string name);

    /// <summary>True if file names are case-insensitive, as is usual on macOS and Windows.</summary>
    bool IgnoresCase { get; }

    /// <summary>
    /// True if a file or directory sync has failed since the process started. Until the volume is remounted,
    /// reads still return the data that the kernel failed to write, and later syncs report success.
    /// </summary>
    bool HasFailedSync { get; }

    /// <summary>
    /// A callback that the engine sets. This IDisk queues the callback on the shard after each failed sync.
    /// </summary>
    IWork? SyncFailed { get; set; }

    /// <summary>
    /// A callback that closes idle files. The engine sets it, and this IDisk posts it when file descriptors
    /// run out.
    /// </summary>
    IWork? IdleCloser { get; set; }

    /// <summary>
    /// Opens a file for reading and writing. Its directory must exist. With
    /// <see cref="OpenMode.CreateEmpty"/>, preallocates <paramref name="reserveBytes"/> if the file system
    /// supports that and twice as much is free. The file length stays 0.
    /// </summary>
    EngineOp<OpenedFile> Open(string path, OpenMode mode, long reserveBytes = 0);

    /// <summary>
    /// Writes the pieces consecutively at <paramref name="offset"/>, which must not exceed the file length.
    /// The list and the bytes must not change until the write completes.
    /// </summary>
    EngineOp<IoResult> Write(IFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> pieces);

    /// <summary>
    /// Like <see cref="Write"/>, for bytes that another shard has received. That shard may do the copying.
    /// </summary>
    EngineOp<IoResult> WriteOn(
        IShard lender, IFile file, long offset, IReadOnlyList<ReadOnlyMemory<byte>> pieces) =>
        Write(file, offset, pieces);

    EngineOp<IoResult> Read(IFile file, long offset, Memory<byte> into);

    /// <summary>
    /// Makes the file's contents and length durable (fsync). Do not retry a failure. The kernel may have
    /// dropped the unwritten data, so a later success would prove nothing.
    /// </summary>
    EngineOp<IoResult> Sync(IFile file);

    /// <summary>
    /// Makes the completed writes of all these files durable, as cheaply as the system allows, and also the
    /// <see cref="IKeptNumber"/>s that are new or have shrunk. It fails if one of the files, or of the
    /// <paramref name="mustExist"/>, has been deleted. Appends
    /// and reads may overtake this sync, but no other operation on these files may run meanwhile, and neither
    /// may a second call. The lists must not change until the sync completes.
    /// </summary>
    internal EngineOp<IoResult> SyncTogether(IReadOnlyList<IFile> files, IReadOnlyList<IFile> mustExist);

    /// <summary>
    /// Truncates the file to <paramref name="length"/> bytes, which must not exceed its length. Frees any
    /// preallocated space after that.
    /// </summary>
    EngineOp<IoResult> Truncate(IFile file, long length);

    /// <summary>
    /// Closes the file; the caller must not use it again. Ranges already queued on a connection are still
    /// sent.
    /// </summary>
    void Close(IFile file);

    /// <summary>
    /// Renames a file or directory and syncs the parent directory. A file replaces an existing target. For a
    /// directory, the target must not exist.
    /// </summary>
    EngineOp<IoResult> Rename(string from, string to);

    /// <summary>Deletes a file or an empty directory. Returns NotFound if it does not exist.</summary>
    EngineOp<IoResult> Delete(string path);

    /// <summary>Creates a directory and its parents. Returns Ok if it already exists.</summary>
    EngineOp<IoResult> CreateDirectory(string path);

    /// <summary>
    /// Makes the created, renamed and deleted entries of a directory durable. The path "" is the log
    /// directory.
    /// </summary>
    EngineOp<IoResult> SyncDirectory(string path);

    EngineOp<Listing> List(string directory);

    /// <summary>
    /// Returns the disk space. Use it only for reporting, because it can change at any time.
    /// </summary>
    EngineOp<DiskSpace> Space();

    /// <summary>Null if the node cannot keep a reserve on this disk.</summary>
    internal IVolume? Volume => null;
}

/// <summary>How a file is opened.</summary>
public enum OpenMode
{
    /// <summary>The file must exist.</summary>
    Existing,

    /// <summary>Creates an empty file if none exists.</summary>
    OpenOrCreate,

    /// <summary>Creates an empty file, discarding any existing contents.</summary>
    CreateEmpty,
}

/// <summary>The result of opening a file. <paramref name="File"/> is null unless the status is Ok.</summary>
public readonly record struct OpenedFile(IoStatus Status, IFile? File);

/// <summary>
/// The entries of a directory, as parallel lists. Names are in ordinal order, and directory names end with
/// '/'. Sizes are in bytes, and modification times in Unix milliseconds by the machine's clock. Both are 0
/// for a directory.
/// </summary>
public readonly record struct Listing(
    IoStatus Status,
    IReadOnlyList<string> Names,
    IReadOnlyList<long> Sizes,
    IReadOnlyList<long> ModifiedMs);

/// <summary>The capacity of the file system that contains a log directory.</summary>
/// <param name="TotalBytes">The used and the usable space together.</param>
/// <param name="UsableBytes">The space still available for writing.</param>
public readonly record struct DiskSpace(long TotalBytes, long UsableBytes)
{
    /// <summary>The value used when the sizes cannot be determined.</summary>
    public static DiskSpace Unknown { get; } = new(-1, -1);
}
