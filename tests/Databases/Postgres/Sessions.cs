using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Npgsql;

namespace Testbed.Tests.Databases;

/// <summary>
/// Three connections and an observer, on a table t with the rows (1, 0), (2, 0) and (3, 0).
/// </summary>
internal sealed class Sessions : IAsyncDisposable
{
    public const string Tables = """
        drop table if exists t, log;
        create table t (id int primary key, n int);
        insert into t select g, 0 from generate_series(1, 3) g;
        create table log (id serial, who int);
        """;

    private readonly NpgsqlDataSource _source;

    private Sessions(NpgsqlDataSource source)
    {
        _source = source;
        All = [.. Enumerable.Range(0, 4).Select(_ => source.OpenConnection())];
    }

    public IReadOnlyList<NpgsqlConnection> All { get; }

    public NpgsqlConnection A => All[0];

    public NpgsqlConnection B => All[1];

    public NpgsqlConnection C => All[2];

    public NpgsqlConnection Observer => All[3];

    public static async Task<Sessions> Open(string connection)
    {
        var sessions = new Sessions(NpgsqlDataSource.Create(connection));
        await Run(sessions.Observer, Tables);
        return sessions;
    }

    public static string Bump(int id) => $"update t set n = n + 1 where id = {id};";

    /// <summary>Returns the values of all rows, else the count of changed rows, else the SQLSTATE.</summary>
    public static async Task<string> Run(NpgsqlConnection connection, string sql, int timeoutSeconds = 0)
    {
        try
        {
            await using var command = new NpgsqlCommand(sql, connection) { CommandTimeout = timeoutSeconds };
            await using var reader = await command.ExecuteReaderAsync();
            List<string> values = [];
            do
            {
                while (await reader.ReadAsync())
                {
                    values.AddRange(Enumerable.Range(0, reader.FieldCount).Select(at => $"{reader[at]}"));
                }
            }
            while (await reader.NextResultAsync());
            return values.Count > 0 ? string.Join(',', values) : $"#{Math.Max(reader.RecordsAffected, 0)}";
        }
        catch (NpgsqlException error)
        {
            return error.SqlState ?? error.InnerException!.GetType().Name;
        }
    }

    /// <summary>Sends the SQL, and returns when it waits for a lock.</summary>
    public async Task<Task<string>> Block(NpgsqlConnection connection, string sql)
    {
        var (pid, pending) = (connection.ProcessID, Run(connection, sql));
        while (!pending.IsCompleted && await BlockersOf(pid) is [])
        {
            await Task.Delay(1);
        }
        return pending;
    }

    public async Task<int[]> BlockersOf(int pid)
    {
        await using var command = new NpgsqlCommand($"select pg_blocking_pids({pid})", Observer);
        return (int[])(await command.ExecuteScalarAsync())!;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var connection in All)
        {
            await connection.DisposeAsync();
        }
        await _source.DisposeAsync();
    }
}
