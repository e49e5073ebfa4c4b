using System;
using System.Reflection;
using System.Runtime.CompilerServices;
using Testbed.Testing.Simulation.Matching;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Embedded databases are native code on the machine's files. A crash closes them, which rolls back open
/// transactions and frees their locks.
/// </summary>
internal static class DatabaseShims
{
    private const string Uri = "file:";
    private const string UseFile = "Use a file: UseSqlite($\"Data Source={cluster.Folder}/test.db\").";

    private static readonly ConditionalWeakTable<object, ProgramProcess> Openers = [];

    /// <summary>A named database in memory would be shared by all runs of the test's process.</summary>
    [FiltersArgument("filename", "SQLitePCL.raw::sqlite3_open*")]
    public static string? Locate(string? name)
    {
        if (name?.StartsWith(Uri, StringComparison.Ordinal) != true)
        {
            return name == ":memory:" ? name : FileShims.ToWrite(name);
        }
        var parts = name[Uri.Length..].Split('?', 2);
        if (OperatingSystem.IsWindows() && parts[0].TrimStart('/') is [_, ':', ..] onDrive)
        {
            parts[0] = onDrive;    // a URI has slashes before the drive
        }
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

    [FiltersResult("SQLitePCL.sqlite3::.ctor")]
    public static object NoteOpener(object connection)
    {
        Openers.Add(connection, ProgramProcess.Current);
        return connection;
    }

    [FiltersArgument("db", "SQLitePCL.raw::sqlite3_prepare*")]
    public static object RefuseSharing(object connection)
    {
        if (ProgramProcess.Current is { Entry: not null, IsLive: true } user
            && Openers.TryGetValue(connection, out var opener) && opener != user)
        {
            Refusals.Fail(
                $"used a SQLite connection that it has not opened, which no crash could close. {UseFile}");
        }
        return connection;
    }

    /// <summary>A program may want a database in its memory. A test wants a stand-in for a server.</summary>
    [Intercepts("Microsoft.EntityFrameworkCore.InMemoryDbContextOptionsExtensions::UseInMemoryDatabase")]
    public static object? RefuseMemory(MethodBase method, object? self, object?[] arguments, string site)
    {
        if (ProgramProcess.Current is { Entry: not null } user
            && !Array.Exists(arguments, static one => one?.GetType().Name == "InMemoryDatabaseRoot")
            && ProgramRun.Of(user.Host.Parts).Tests!.Build.Find(site.Split(' ')[^1]) is { IsTestCode: true })
        {
            Refusals.Fail(
                $"got UseInMemoryDatabase from the test, and would lose its rows in a crash. {UseFile}");
        }
        return Probes.Proceed(method, self, arguments);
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
