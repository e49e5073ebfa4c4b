using System;
using System.IO;
using System.IO.Compression;
using System.Linq;
using Microsoft.Data.Sqlite;

namespace Habits;

/// <summary>Each of these counts its calls on the disk. Some leave a write unfinished and open.</summary>
public static class Stores
{
    public static int RelativePath() => Append("count.txt");

    public static int AbsolutePath() =>
        Append(Path.Combine(Directory.CreateDirectory("/habits").FullName, "count"));

    public static int TemporaryFile() => Append(Path.Combine(Path.GetTempPath(), "habits.txt"));

    public static int ShippedFile() => Append(Path.Combine(AppContext.BaseDirectory, "shipped.txt")) - 1;

    public static int Listing()
    {
        new FileInfo($"{Guid.NewGuid()}-shipped.txt").Create().Dispose();
        return new DirectoryInfo(".").EnumerateFiles("*shipped.txt").Count(file => file.Exists) - 1;
    }

    public static int Archive()
    {
        Directory.CreateDirectory("packed");
        Append($"packed/{Guid.NewGuid()}");
        File.Delete("packed.zip");
        ZipFile.CreateFromDirectory("packed", "packed.zip");
        return ZipFile.OpenRead("packed.zip").Entries.Count;
    }

    public static int AsynchronousCalls()
    {
        File.AppendAllBytesAsync("bytes", "line\n"u8.ToArray().AsMemory()).Wait();
        File.WriteAllBytesAsync("copy", File.ReadAllBytesAsync("bytes").Result).Wait();
        File.WriteAllLinesAsync("lines", File.ReadAllLinesAsync("copy").Result).Wait();
        using var reader =
            new StreamReader("lines", new FileStreamOptions { Options = FileOptions.Asynchronous });
        File.WriteAllTextAsync("text", reader.ReadToEndAsync().Result.AsMemory()).Wait();
        return File.ReadLinesAsync("text").CountAsync().AsTask().Result;
    }

    public static int UnfinishedReading()
    {
        File.Open("read", FileMode.Append, FileAccess.Write, FileShare.None).Dispose();
        var count = Append("read");
        return File.ReadLines("read").GetEnumerator().MoveNext() ? count : 0;
    }

    public static long LockedFile()
    {
        var file = new FileStream("locked", FileMode.Append, FileAccess.Write, FileShare.None);
        file.WriteByte(1);
        file.Flush();
        file.WriteByte(2);
        return new FileInfo("locked").Length;
    }

    public static object? Sqlite()
    {
        var connection = new SqliteConnection("Data Source=habits.db");
        connection.Open();
        new SqliteCommand("CREATE TABLE IF NOT EXISTS calls (x)", connection).ExecuteNonQuery();
        new SqliteCommand("INSERT INTO calls VALUES (1) RETURNING x", connection).ExecuteScalar();
        const string Unfinished = "INSERT INTO calls VALUES (2); SELECT count(*) - 1 FROM calls";
        return new SqliteCommand(Unfinished, connection, connection.BeginTransaction()).ExecuteScalar();
    }

    private static int Append(string path)
    {
        File.AppendAllTextAsync(path, "line\n").Wait();
        return File.ReadAllLines(path).Length;
    }
}
