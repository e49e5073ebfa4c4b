using System;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.IO;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.Data.Sqlite;

namespace Habits;

/// <summary>Each of these gives another value in each real process.</summary>
public static class Chances
{
    public static object Ids() =>
        (new Func<Guid>(Guid.NewGuid)(), Guid.CreateVersion7(), Path.GetRandomFileName());

    public static object Numbers() => (Random.Shared.Next(), new Random().Next());

    public static object TraceIds() => ActivityTraceId.CreateRandom();

    public static object Secrets()
    {
        var bytes = RandomNumberGenerator.GetBytes(16);
        using var generator = RandomNumberGenerator.Create();
        generator.GetBytes(bytes, 0, 8);
        return Convert.ToHexString(bytes);
    }

    public static object Clocks() => (DateTime.Now.Ticks, Environment.TickCount64, Stopwatch.GetTimestamp());

    public static object? Sqlite()
    {
        const string Query = "SELECT datetime('now', 'subsec') || random() || hex(randomblob(4))";
        using var connection = new SqliteConnection("Data Source=:memory:");
        connection.Open();
        return new SqliteCommand(Query, connection).ExecuteScalar();
    }

    public static object FileTimes()
    {
        File.WriteAllText("dated", "");
        return (File.GetCreationTime("dated").Ticks, new FileInfo("dated").LastWriteTimeUtc.Ticks);
    }

    public static object OrderOfObjects() => string.Join(' ', new ConcurrentDictionary<object, int>(
        Enumerable.Range(0, 20).ToDictionary(_ => new object(), _ => Random.Shared.Next())).Values);

    public static object ThreadsOfTasks()
    {
        using var local = new ThreadLocal<int>(Random.Shared.Next);
        var tasks = Enumerable.Range(0, 9)
            .Select(_ => Task.Run(() => (local.Value, Environment.CurrentManagedThreadId)));
        return string.Join(' ', Task.WhenAll(tasks).Result);
    }
}
