using System;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Embedded databases are native code on the machine's files. A crash closes them, which rolls back open
/// transactions and frees their locks.
/// </summary>
internal static class DatabaseShims
{
    private const string Uri = "file:";

    /// <summary>A named database in memory would be shared by all runs of the test's process.</summary>
    [FiltersArgument("filename", "SQLitePCL.raw::sqlite3_open*")]
    public static string? Locate(string? name)
    {
        if (name?.StartsWith(Uri, StringComparison.Ordinal) != true)
        {
            return name == ":memory:" ? name : FileShims.ToWrite(name);
        }
        var parts = name[Uri.Length..].Split('?', 2);
        return parts is [":memory:", ..]
            ? $"{Uri}{FileShims.ToWrite("memory")}?mode=memory&{string.Concat(parts[1..])}"
            : $"{Uri}{FileShims.ToWrite(parts[0])}?{string.Concat(parts[1..])}";
    }

    [FiltersResult(
        "SQLitePCL.sqlite3|SQLitePCL.sqlite3_stmt|SQLitePCL.sqlite3_blob|RocksDbSharp.RocksDb::.ctor")]
    public static object Track(object resource)
    {
        ProgramProcess.Current.Files.CloseAtEnd((IDisposable)resource);
        return resource;
    }

    /// <summary>The rollback after a crash must not call the dead program.</summary>
    [FiltersArgument("self", "SQLitePCL.delegate_rollback::Invoke")]
    public static Delegate UnlessDead(Delegate hook) => ProgramFiles.IsClosing
        ? new Action<object>(Ignore).Method.CreateDelegate(hook.GetType())
        : hook;

    private static void Ignore(object state)
    {
    }
}
