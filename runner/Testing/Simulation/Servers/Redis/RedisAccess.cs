using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Describes commands and their results for the search and the story.</summary>
internal static class RedisAccess
{
    private const int ShownLengthMax = 40;
    private const int ShownCountMax = 4;
    private const string Separators = ":/|.{}";

    /// <summary>Returns null for a command that only serves the connection, such as PING.</summary>
    public static DataAccess? Of(string[] words)
    {
        var (name, command) = (words.Option(0), RedisCommand.Of(words));
        string[]? keys = name switch
        {
            "PUBLISH" or "SPUBLISH" => [.. words.Skip(1).Take(1)],
            "KEYS" or "SCAN" or "RANDOMKEY" or "DBSIZE" or "FLUSHDB" or "FLUSHALL" => [],
            _ => command?.Keys(words),
        };
        if (keys is null || keys.Any(IsOfClient))
        {
            return null;
        }
        var isWrite = command?.IsWrite ?? name is "PUBLISH" or "SPUBLISH" or "FLUSHDB" or "FLUSHALL";
        var isScript = name.StartsWith("EVAL", StringComparison.Ordinal);
        string[] patterns = [.. keys.Select(PatternOf).Distinct()];
        var target = $"{(isScript ? "EVAL" : name)} {Some(patterns)}".TrimEnd();
        var shown = isScript ? words.Skip(3) : words.Skip(1);
        return new DataAccess(target, $"sent {target} to Redis")
        {
            IsCommit = isWrite,
            Reads = patterns,
            Writes = isWrite ? patterns : [],
            Keys = keys,
            Values = Some([.. shown.Select(Readable)]),
        };
    }

    public static DataAccess OfTransaction(IEnumerable<string[]> commands)
    {
        var parts = commands.Select(Of).OfType<DataAccess>().ToList();
        var target = $"MULTI {Some([.. parts.Select(static one => one.Target).Distinct()], ", ")}".TrimEnd();
        string[] keys = [.. parts.SelectMany(static one => one.Keys).Distinct()];
        return new DataAccess(target, $"sent {target} to Redis")
        {
            IsCommit = parts.Exists(static one => one.IsCommit),
            Reads = [.. parts.SelectMany(static one => one.Reads).Distinct()],
            Writes = [.. parts.SelectMany(static one => one.Writes).Distinct()],
            Keys = keys,
            Values = Some([.. keys.Select(Readable)]),
        };
    }

    /// <summary>Shows no text of the data, which may hold values that differ between repetitions.</summary>
    public static string ResultOf(string[] words, RespValue response)
    {
        var name = words.Option(0);
        var hasReplaced = name == "GETSET" || (name == "SET" && words.Skip(3).Contains("GET"));
        var isCount = name is "EXISTS" or "SISMEMBER" or "HEXISTS" or "DEL" or "UNLINK";
        var hasFoundNothing = response.IsNull || response.Items is [] || (isCount && response.Text == "0");
        return response switch
        {
            { IsError: true } => $"failed with {response.Text!.Split(' ')[0]}",
            { IsNull: true } when name == "EXEC" => "a watched key had changed",
            _ when hasReplaced || name.StartsWith("EVAL", StringComparison.Ordinal) => "",
            { IsNull: true } when name == "SET" => "not set",
            (':', "0", _) when name is "SETNX" or "HSETNX" or "MSETNX" or "SADD" => "not set",
            _ => hasFoundNothing ? ServiceCall.NothingFound : "",
        };
    }

    /// <summary>Replaces each part that has a digit, so that "seen:order-17" becomes "seen:*".</summary>
    public static string PatternOf(string key)
    {
        var (pattern, part) = ("", "");
        foreach (var letter in key + Separators[0])
        {
            if (Separators.Contains(letter))
            {
                var isId = part.Any(static one => one is (>= '0' and <= '9') or < ' ' or > '~');
                (pattern, part) = (pattern + (isId ? "*" : part) + letter, "");
            }
            else
            {
                part += letter;
            }
        }
        return pattern[..^1];
    }

    /// <summary>StackExchange.Redis reads such a key when it connects.</summary>
    private static bool IsOfClient(string key) => key.StartsWith("__Booksleeve_", StringComparison.Ordinal);

    private static string Readable(string word)
    {
        var text = RedisWords.ToText(word[..Math.Min(word.Length, ShownLengthMax)]);
        var clean = string.Concat(text.Select(static one => char.IsControl(one) ? '?' : one));
        return word.Length > ShownLengthMax ? clean + "..." : clean;
    }

    private static string Some(string[] words, string separator = " ") =>
        string.Join(separator, words.Take(ShownCountMax)) + (words.Length > ShownCountMax ? " ..." : "");
}
