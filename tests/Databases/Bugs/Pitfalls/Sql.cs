using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Npgsql;

namespace Pitfalls;

/// <summary>The data access that all ways share. A payment's number is also its amount in cents.</summary>
internal static class Sql
{
    private const int Accounts = 3;

    public static NpgsqlDataSource Source { get; } =
        NpgsqlDataSource.Create("Host=db;Database=payments;Username=worker;Password=example");

    public static int AccountOf(int payment) => payment % Accounts;

    /// <summary>Runs the work on a connection of the pool, and repeats it after a transient error.</summary>
    public static async Task Retry(Func<NpgsqlConnection, Task> work)
    {
        while (true)
        {
            try
            {
                await using var connection = await Source.OpenConnectionAsync();
                await work(connection);
                return;
            }
            catch (NpgsqlException error) when (error.IsTransient)
            {
                await Task.Delay(TimeSpan.FromSeconds(1));
            }
        }
    }

    public static Task RetryTransaction(Func<NpgsqlConnection, Task> work) =>
        Retry(connection => connection.InTransaction(() => work(connection)));

    public static async Task InTransaction(this NpgsqlConnection connection, Func<Task> work)
    {
        await using var transaction = await connection.BeginTransactionAsync();
        await work();
        await transaction.CommitAsync();
    }

    /// <summary>Returns false if the inbox has the payment already.</summary>
    public static async Task<bool> TryMark(this NpgsqlConnection connection, int payment) =>
        await connection.Execute("insert into inbox values ($1) on conflict do nothing", payment) == 1;

    public static async Task Book(this NpgsqlConnection connection, int payment)
    {
        await connection.Execute("insert into bookings (payment) values ($1)", payment);
        await connection.Execute(
            "update accounts set cents = cents + $1 where id = $2", payment, AccountOf(payment));
    }

    public static async Task<int> Execute(
        this NpgsqlConnection connection, string sql, params object[] values)
    {
        await using var command = Command(connection, sql, values);
        return await command.ExecuteNonQueryAsync();
    }

    /// <summary>Returns rows whose columns are all integers.</summary>
    public static async Task<List<int[]>> Query(
        this NpgsqlConnection connection, string sql, params object[] values)
    {
        await using var command = Command(connection, sql, values);
        await using var reader = await command.ExecuteReaderAsync();
        List<int[]> rows = [];
        while (await reader.ReadAsync())
        {
            rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(reader.GetInt32)]);
        }
        return rows;
    }

    private static NpgsqlCommand Command(NpgsqlConnection connection, string sql, object[] values)
    {
        var command = new NpgsqlCommand(sql, connection);
        foreach (var value in values)
        {
            command.Parameters.AddWithValue(value);
        }
        return command;
    }
}
