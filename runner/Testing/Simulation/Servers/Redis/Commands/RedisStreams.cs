using System;
using System.Globalization;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Takes the ids of stream entries from the virtual clock.</summary>
internal static class RedisStreams
{
    /// <summary>Carries out XADD.</summary>
    public static RespValue Add(RedisDatabase database, string[] words, long nowMs)
    {
        var at = 2;
        while (words.Option(at) is [>= 'A' and <= 'Z', ..] option)
        {
            at += option switch
            {
                "MAXLEN" or "MINID" => words.Option(at + 1) is "~" or "=" ? 3 : 2,
                "LIMIT" => 2,
                "IDMP" or "IDMPAUTO" => throw new RedisRefusalException($"XADD {option}", "Leave it out."),
                _ => 1,
            };
        }
        if (words.Option(at) != "*")
        {
            return database.Run(words);
        }
        var lastMs = ulong.Parse(LastId(database, words[1]).Split('-')[0], CultureInfo.InvariantCulture);

        // If the last id lies in the future, Redis counts on from it, whatever its own clock says.
        var ms = Math.Max(lastMs, (ulong)nowMs).ToString(CultureInfo.InvariantCulture);
        return database.Run(words.With(at, $"{ms}-*"));
    }

    /// <summary>Replaces "$" in an XREAD that begins to wait with the id that it means now.</summary>
    public static string[] WithFixedIds(RedisDatabase database, string[] words)
    {
        var keys = RedisCommand.Of(words)!.KeyIndexes(words);
        var result = words.ToArray();
        foreach (var at in keys.Where(at => words[at + keys.Length] is "$" or "+"))
        {
            result[at + keys.Length] = LastId(database, words[at]);
        }
        return result;
    }

    private static string LastId(RedisDatabase database, string key) =>
        database.Run("XINFO", "STREAM", key).Field("last-generated-id")?.Text ?? "0-0";
}
