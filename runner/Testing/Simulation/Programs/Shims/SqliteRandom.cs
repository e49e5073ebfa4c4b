using System;
using System.Collections.Generic;
using System.Runtime.InteropServices;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Replaces the SQL functions random() and randomblob(n) in the connections of programs.</summary>
internal sealed class SqliteRandom
{
    private const int Utf8AndHarmless = 0x20_0001;
    private const int CopiesBytes = -1;

    // Native code keeps the addresses of the delegates.
    private static readonly List<SqliteRandom> Installed = [];

    private readonly OnOpen _onOpen;

    private SqliteRandom(nint library)
    {
        var define = SqliteSystem.Export<Define>(library, "sqlite3_create_function");
        var returnNumber = SqliteSystem.Export<ReturnNumber>(library, "sqlite3_result_int64");
        var returnBytes = SqliteSystem.Export<ReturnBytes>(library, "sqlite3_result_blob");
        var readNumber = SqliteSystem.Export<WithPointer>(library, "sqlite3_value_int");
        Function number = (call, _, _) =>
            returnNumber(call, Numbers.NextInt64(long.MinValue + 1, long.MaxValue));
        Function blob = (call, _, arguments) =>
        {
            var bytes = new byte[Math.Max(1, readNumber(Marshal.ReadIntPtr(arguments)))];
            Numbers.NextBytes(bytes);
            returnBytes(call, bytes, bytes.Length, CopiesBytes);
        };
        _onOpen = (connection, _, _) => Fiber.Current is null
            ? 0
            : define(connection, "random", 0, Utf8AndHarmless, 0, number, 0, 0)
                | define(connection, "randomblob", 1, Utf8AndHarmless, 0, blob, 0, 0);
    }

    private delegate int OnOpen(nint connection, nint error, nint api);

    private delegate void Function(nint call, int count, nint arguments);

    private delegate int Define(
        nint connection, string name, int count, int flags, nint state, Function body, nint step, nint final);

    private delegate void ReturnNumber(nint call, long value);

    private delegate void ReturnBytes(nint call, byte[] bytes, int count, nint release);

    private delegate int WithPointer(nint pointer);

    private static Random Numbers => ProgramProcess.Current.RandomOf(nameof(SqliteRandom));

    /// <summary>Call once for each native library, under a lock.</summary>
    public static void Install(nint library)
    {
        Installed.Add(new SqliteRandom(library));
        SqliteSystem.Export<WithPointer>(library, "sqlite3_auto_extension")(
            Marshal.GetFunctionPointerForDelegate(Installed[^1]._onOpen));
    }
}
