using System;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Threading;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Gives native SQLite the virtual clock, for CURRENT_TIMESTAMP and datetime('now'). SQLite asks its "VFS"
/// for the time, so programs get a copy of the default one with other functions.
/// </summary>
internal static class SqliteSystem
{
    private const string Name = "testbed";
    private const long UnixEpochJulianMs = 210_866_760_000_000;

    // Offsets in struct sqlite3_vfs, version 3, with pointers of 8 bytes.
    private const int NameAt = 24;
    private const int SleepAt = 112;
    private const int ClockAt = 136;
    private const int Size = 168;

    private static readonly Lock Installing = new();

    // Native code cannot wait in virtual time. It reports a busy database, and the program tries again.
    private static readonly WithNumber Sleep = static (_, microseconds) => microseconds;
    private static readonly ReadClock Clock = static (_, out julianMs) =>
    {
        julianMs = UnixEpochJulianMs + (ServiceProcess.Current?.Shard.WallMs ?? 0);
        return 0;
    };

    private delegate nint Find([MarshalAs(UnmanagedType.LPUTF8Str)] string? name);

    private delegate int WithNumber(nint system, int number);

    private delegate int ReadClock(nint system, out long julianMs);

    /// <summary>Returns false if the native library is not SQLite.</summary>
    public static bool TryInstall(nint library)
    {
        if (!Environment.Is64BitProcess
            || !NativeLibrary.TryGetExport(library, "sqlite3_vfs_find", out var export))
        {
            return false;
        }
        var find = Marshal.GetDelegateForFunctionPointer<Find>(export);
        using var installing = Installing.EnterScope();
        if (find(Name) != 0)
        {
            return true;
        }
        var (bytes, system) = (new byte[Size], Marshal.AllocHGlobal(Size));
        Marshal.Copy(find(null), bytes, 0, Size);
        Marshal.Copy(bytes, 0, system, Size);
        Marshal.WriteIntPtr(system, NameAt, Marshal.StringToHGlobalAnsi(Name));
        Marshal.WriteIntPtr(system, SleepAt, Marshal.GetFunctionPointerForDelegate(Sleep));
        Marshal.WriteIntPtr(system, ClockAt, Marshal.GetFunctionPointerForDelegate(Clock));
        SqliteWrites.Install(system);
        SqliteRandom.Install(library);
        return Export<WithNumber>(library, "sqlite3_vfs_register")(system, 0) == 0;
    }

    public static T Export<T>(nint library, string name) =>
        Marshal.GetDelegateForFunctionPointer<T>(NativeLibrary.GetExport(library, name));

    [FiltersArgument("vfs", "SQLitePCL.raw::sqlite3_open_v2")]
    public static string? Choose(string? given) => given is null
        && AssemblyLoadContext.GetLoadContext(ProgramProcess.Current.Load("SQLitePCLRaw.core"))
            is ProgramContext { HasSqlite: true } ? Name : given;
}
