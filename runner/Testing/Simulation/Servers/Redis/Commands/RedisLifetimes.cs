using System;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Translates the lifetimes in commands to the shifted deadlines of <see cref="RedisStore"/>. A command with
/// an invalid lifetime stays as it is, so that the real server gives the error.
/// </summary>
internal static class RedisLifetimes
{
    private const int MsPerSecond = 1_000;

    /// <summary>Carries out SET, GETEX, SETEX, PSETEX, or a command of the family EXPIRE.</summary>
    public static RespValue Write(RedisDatabase database, string[] words, long nowMs)
    {
        var translated = words.Option(0) switch
        {
            "SET" => WithOptions(words, first: 3, nowMs),
            "GETEX" => WithOptions(words, first: 2, nowMs),
            "SETEX" => AsSet(words, "EX", nowMs),
            "PSETEX" => AsSet(words, "PX", nowMs),
            "EXPIRE" => AsExpireAt(words, "EX", nowMs),
            "PEXPIRE" => AsExpireAt(words, "PX", nowMs),
            "EXPIREAT" => AsExpireAt(words, "EXAT", nowMs),
            _ => AsExpireAt(words, "PXAT", nowMs),
        };
        var response = database.Run(translated ?? words);
        var key = database.Key(words[1]);
        var hasSetDeadline = translated is not null && response is not ({ IsError: true } or (':', "0", _));
        var lastMs = words.Option(0) == "SET" ? nowMs - 1 : nowMs;
        if (hasSetDeadline && database.Store.DeadlineOf(key) <= lastMs)
        {
            database.Store.Delete([key]);
        }
        return response;
    }

    /// <summary>Carries out TTL, PTTL, EXPIRETIME or PEXPIRETIME.</summary>
    public static RespValue Read(RedisDatabase database, string[] words, long nowMs)
    {
        if (database.Store.DeadlineOf(database.Key(words[1])) is not { } deadline)
        {
            return database.Run(words);
        }
        var name = words.Option(0);
        var ms = name is "TTL" or "PTTL" ? deadline - nowMs : deadline;
        return RespValue.Of(name[0] == 'P' ? ms : (ms + (MsPerSecond / 2)) / MsPerSecond);
    }

    private static string[]? AsSet(string[] words, string unit, long nowMs) =>
        words.Integer(2) is > 0 and var count && Shifted(unit, count, nowMs) is { } deadline
            ? ["SET", words[1], words[3], "PXAT", deadline]
            : null;

    private static string[]? AsExpireAt(string[] words, string unit, long nowMs) =>
        words.Integer(2) is { } count && Shifted(unit, count, nowMs) is { } deadline
            ? words.With(0, "PEXPIREAT", words[1], deadline)
            : null;

    /// <summary>Redis accepts one unit several times, and reads only its last value.</summary>
    private static string[]? WithOptions(string[] words, int first, long nowMs)
    {
        var (translated, unit, deadline) = (words.ToArray(), default(string), default(string));
        for (var at = first; at + 1 < words.Length; at++)
        {
            var option = words.Option(at);
            if (option is "EX" or "PX" or "EXAT" or "PXAT")
            {
                if ((unit ??= option) != option)
                {
                    return null;
                }
                deadline = words.Integer(at + 1) is > 0 and var count ? Shifted(unit, count, nowMs) : null;
                (translated[at], translated[++at]) = ("PXAT", deadline ?? "0");
            }
            else if (option.StartsWith("IF", StringComparison.Ordinal))
            {
                at++;    // a condition such as IFEQ has a value
            }
        }
        return deadline is null ? null : translated;
    }

    private static string? Shifted(string unit, long count, long nowMs)
    {
        var deadline = (Int128)count * (unit[0] == 'E' ? MsPerSecond : 1);
        deadline += unit.EndsWith("AT", StringComparison.Ordinal) ? 0 : nowMs;
        return deadline > long.MaxValue || deadline < long.MinValue
            ? null
            : RedisWords.Of((long)Int128.Min(deadline + RedisStore.ShiftMs, long.MaxValue));
    }
}
