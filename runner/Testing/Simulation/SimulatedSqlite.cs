using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Programs;
using Testbed.Testing.Simulation.Servers;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The test's view of a SQLite file that stands for a database of a server. No fault hits its statements.
/// </summary>
public sealed class SimulatedSqlite
{
    private readonly SqliteFiles _files;
    private readonly string? _name;

    internal SimulatedSqlite(SqliteFiles files, string? name) => (_files, _name) = (files, name);

    /// <summary>Returns committed rows. A value is a long, double, string, byte array or null.</summary>
    /// <exception cref="InvalidOperationException">No program has opened the database yet.</exception>
    public IReadOnlyList<object?[]> Query(string sql) => Run(sql, static command =>
    {
        using var reader = (IDisposable)command.CallMethod("ExecuteReader")!;
        List<object?[]> rows = [];
        while (reader.CallMethod("Read") is true)
        {
            var row = new object?[(int)reader.CallMethod("get_FieldCount")!];
            reader.CallMethod("GetValues", [row]);
            rows.Add(Array.ConvertAll(row, static value => value is DBNull ? null : value));
        }
        return rows;
    });

    /// <summary>Returns the values of one column, or the rows as tuples or records.</summary>
    /// <inheritdoc cref="Query(string)" path="/exception"/>
    public IReadOnlyList<T> Query<T>(string sql) => [.. Query(sql).Select(QueryRows.ToObject<T>)];

    /// <summary>Runs and commits statements. Returns the number of changed rows.</summary>
    /// <exception cref="InvalidOperationException">No program has opened the database yet.</exception>
    public int Execute(string sql) => Run(sql, static command => (int)command.CallMethod("ExecuteNonQuery")!);

    private T Run<T>(string sql, Func<object, T> execute)
    {
        using var connection = (IDisposable)LateBound
            .TypeOf("Microsoft.Data.Sqlite", "Microsoft.Data.Sqlite.SqliteConnection")
            .New($"{SqliteFiles.ConnectionString(_files.Find(_name))};Pooling=False");
        connection.CallMethod("Open");
        SqliteCommits.Ignore(connection.CallMethod("get_Handle")!);
        using var command = (IDisposable)connection.CallMethod("CreateCommand")!;
        command.CallMethod("set_CommandText", sql);
        return execute(command);
    }
}
