using System;
using System.Collections.Concurrent;
using System.Linq;
using System.Runtime.InteropServices;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Tells <see cref="UnsyncedFiles"/> of the writes and syncs of native SQLite. Each open file of a run gets a
/// copy of its table of functions, in which four are replaced.
/// </summary>
internal static class SqliteWrites
{
    // Offsets in struct sqlite3_vfs and in struct sqlite3_io_methods, version 3, with pointers of 8 bytes.
    private const int OpenAt = 40;
    private const int CloseAt = 8;
    private const int WriteAt = 24;
    private const int TruncateAt = 32;
    private const int SyncAt = 40;
    private const int TableSize = 152;
    private const int TableVersion = 3;

    private static readonly ConcurrentDictionary<nint, OpenFile> Open = new();
    private static readonly ConcurrentDictionary<nint, nint> Tables = new();    // by the original
    private static readonly ConcurrentBag<object> Callbacks = [];    // native code needs them for ever

    private delegate int OnOpen(nint system, nint name, nint file, int flags, nint openedFlags);

    private delegate int OnClose(nint file);

    private delegate int OnWrite(nint file, nint bytes, int count, long offset);

    private delegate int OnTruncate(nint file, long length);

    private delegate int OnSync(nint file, int flags);

    public static void Install(nint system) => Replace<OnOpen>(
        system,
        OpenAt,
        static open => (self, name, file, flags, openedFlags) =>
        {
            var result = open(self, name, file, flags, openedFlags);
            if (result == 0 && Marshal.PtrToStringUTF8(name) is { } path)
            {
                Watch(file, path);
            }
            return result;
        });

    private static void Watch(nint file, string path)
    {
        var (process, table) = (ProgramProcess.Current, Marshal.ReadIntPtr(file));
        if (!process.HasHost || Marshal.ReadInt32(table) != TableVersion)
        {
            return;
        }
        var files = UnsyncedFiles.Of(process.Host.Parts);
        var isOwn = process.Program is not null && process.Files.IsOnMachine(path);
        files.OpenDatabases = () =>
            Open.Values.Where(one => one.Files == files).Select(static one => (one.Path, one.Node));
        Open[file] = new(files, path, isOwn ? process.Host.Process.Shard.Id.Node.Value : 0);
        Marshal.WriteIntPtr(file, Tables.GetOrAdd(table, CopyOf));
    }

    private static nint CopyOf(nint original)
    {
        var (bytes, table) = (new byte[TableSize], Marshal.AllocHGlobal(TableSize));
        Marshal.Copy(original, bytes, 0, TableSize);
        Marshal.Copy(bytes, 0, table, TableSize);
        Replace<OnWrite>(table, WriteAt, static write => (file, data, count, offset) =>
            write(BeforeChange(file), data, count, offset));
        Replace<OnTruncate>(table, TruncateAt, static cut => (file, length) =>
            cut(BeforeChange(file), length));

        // No real power cut matters to a run, so the real sync is left out.
        Replace<OnSync>(table, SyncAt, static _ => static (file, _) =>
        {
            if (Open.TryGetValue(file, out var open) && ProgramProcess.Current.IsLive)
            {
                open.Files.Forget(open.Path);
            }
            return 0;
        });
        Replace<OnClose>(table, CloseAt, static close => file =>
        {
            Open.TryRemove(file, out _);
            return close(file);
        });
        return table;
    }

    private static nint BeforeChange(nint file)
    {
        if (Open.TryGetValue(file, out var open) && open.Node != 0 && ProgramProcess.Current.IsLive)
        {
            open.Files.Track(open.Path, open.Node);
        }
        return file;
    }

    private static void Replace<T>(nint table, int offset, Func<T, T> wrap)
        where T : notnull
    {
        var callback = wrap(Marshal.GetDelegateForFunctionPointer<T>(Marshal.ReadIntPtr(table, offset)));
        Callbacks.Add(callback);
        Marshal.WriteIntPtr(table, offset, Marshal.GetFunctionPointerForDelegate(callback));
    }

    /// <param name="Files">Those of its run.</param>
    /// <param name="Path">The real path.</param>
    /// <param name="Node">The machine that has the file on its disk; 0 for the test or a shared file.</param>
    private sealed record OpenFile(UnsyncedFiles Files, string Path, int Node);
}
