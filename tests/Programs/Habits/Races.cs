using System;
using System.Data.Common;
using System.Linq;
using System.Threading.Tasks;
using Microsoft.Data.Sqlite;

namespace Habits;

/// <summary>Results that depend on timing or on the real process.</summary>
public static class Races
{
    /// <summary>Returns whether the row was inserted more than once.</summary>
    public static bool CheckThenInsert()
    {
        Run("CREATE TABLE orders (id)").Wait();
        Task.WaitAll(Enumerable.Range(0, 5).Select(async _ =>
            await Run("SELECT id FROM orders") ?? await Run("INSERT INTO orders VALUES (1)")));
        return Run("SELECT count(*) FROM orders").Result is > 1L;
    }

    public static object HashCodes() =>
        ("key".GetHashCode(StringComparison.Ordinal), HashOf("key"), HashOf(new Uri("a://b")), HashOf(7));

    private static int HashOf<T>(T key)
        where T : notnull => key.GetHashCode();

    private static async Task<object?> Run(string sql)
    {
        await using DbConnection connection = new SqliteConnection("Data Source=races.db");
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync();
    }
}
