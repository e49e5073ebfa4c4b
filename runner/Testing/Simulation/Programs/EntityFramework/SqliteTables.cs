using System;
using System.Linq;
using System.Reflection;
using System.Text;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>
/// Creates the tables of a DbContext's model in one step. The step uses sqlite3_exec, which no fault hits,
/// so that a crash never leaves half a schema.
/// </summary>
internal static class SqliteTables
{
    private const string Relational = $"{SqliteFiles.EfCore}.Relational";
    private const string Table = "CREATE TABLE ";
    private const int Ok = 0;
    private const int Busy = 5;
    private const int BusyPauseMs = 100;

    /// <summary>Several contexts may map one table, and the first of them creates it.</summary>
    private static readonly (string Start, string Tolerant)[] Statements =
    [
        (Table, $"{Table}IF NOT EXISTS "),
        ("CREATE INDEX ", "CREATE INDEX IF NOT EXISTS "),
        ("CREATE UNIQUE INDEX ", "CREATE UNIQUE INDEX IF NOT EXISTS "),
        ("INSERT INTO ", "INSERT OR IGNORE INTO "),
    ];

    public static void Create(object context)
    {
        var database = context.CallMethod("get_Database")!;
        var script = Complete((string)CallExtension("GenerateCreateScript", database));
        var connection = CallExtension("GetDbConnection", database);
        var wasClosed = $"{connection.CallMethod("get_State")}" == "Closed";
        if (wasClosed)
        {
            connection.CallMethod("Open");
        }
        var handle = connection.CallMethod("get_Handle")!;

        // With a write-ahead log, the test can read while a frozen program has a transaction open.
        var mode = wasClosed ? "PRAGMA journal_mode = wal;" : "";
        var sql = $"{mode}SAVEPOINT tables;\n{script}\nRELEASE tables;";
        while (Run(handle, sql) is (not Ok and var code, var error))
        {
            Run(handle, "ROLLBACK TO tables; RELEASE tables;");
            if (code != Busy)
            {
                Refusals.Fail($"has a model in {context.GetType().Name} that SQLite refuses: {error}. "
                    + "Leave that part out of the model if Database.IsSqlite() is true.");
            }
            ThreadShims.Sleep(BusyPauseMs);
        }
        if (wasClosed)
        {
            connection.CallMethod("Close");
        }
    }

    /// <summary>EF Core starts each statement and each column on a new line.</summary>
    private static string Complete(string script)
    {
        var (result, triggers, table) = (new StringBuilder(), new StringBuilder(), "");
        foreach (var line in script.Split('\n'))
        {
            if (line.StartsWith(Table, StringComparison.Ordinal))
            {
                table = line.Split('"')[1];
            }
            if (line.Contains(SqliteModel.VersionMark, StringComparison.Ordinal))
            {
                var value = line.Split("DEFAULT (")[1].Split(SqliteModel.VersionMark)[0];
                triggers.Append(VersionTrigger(table, column: line.Split('"')[1], value));
            }
            var (start, tolerant) = Statements.FirstOrDefault(
                one => line.StartsWith(one.Start, StringComparison.Ordinal), (Start: "", Tolerant: ""));
            result.Append(tolerant).Append(line.AsSpan(start.Length)).Append('\n');
        }
        return $"{result}{triggers}";
    }

    private static string VersionTrigger(string table, string column, string value) => $"""
        CREATE TRIGGER IF NOT EXISTS "{table}.{column}" AFTER UPDATE ON "{table}"
        BEGIN UPDATE "{table}" SET "{column}" = {value} WHERE rowid = NEW.rowid; END;
        """;

    private static (int Code, string? Error) Run(object handle, string sql)
    {
        object?[] arguments = [handle, sql, null];
        var code = LateBound.TypeOf("SQLitePCLRaw.core", "SQLitePCL.raw")
            .GetMethod("sqlite3_exec", [handle.GetType(), typeof(string), typeof(string).MakeByRefType()])!
            .Invoke(null, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        return ((int)code!, (string?)arguments[2]);
    }

    private static object CallExtension(string name, object database) => LateBound
        .TypeOf(Relational, $"{SqliteFiles.EfCore}.RelationalDatabaseFacadeExtensions")
        .GetMethod(name)!
        .Invoke(null, BindingFlags.DoNotWrapExceptions, null, [database], null)!;
}
