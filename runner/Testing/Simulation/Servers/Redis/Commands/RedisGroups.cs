using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Keeps the idle times of the consumer groups of streams in virtual time.</summary>
internal sealed class RedisGroups
{
    private const string AllEntries = "2000000000";

    // Before a claim, the real server learns which entries are idle enough: they seem two years old there.
    private const long YearMs = 31_536_000_000;

    // Virtual times since 1970. A name is an entry's id or a consumer. Old rows do no harm, because each
    // delivery and each new consumer overwrites its row.
    private readonly Dictionary<(RedisKeyName Key, string Group, Moment Kind, string Name), long> _times = [];

    private enum Moment
    {
        Delivered,
        Seen,
        Active,
    }

    /// <summary>Called after RENAME or COPY has succeeded.</summary>
    public void OnCopied(RedisKeyName from, RedisKeyName to)
    {
        foreach (var (row, ms) in _times.Where(one => one.Key.Key == from).ToList())
        {
            _times[row with { Key = to }] = ms;
        }
    }

    /// <summary>Carries out XGROUP.</summary>
    public RespValue Manage(RedisDatabase database, string[] words, long nowMs)
    {
        var response = database.Run(words);
        if (words.Option(1) == "CREATECONSUMER" && response.Text == "1")
        {
            var key = database.Key(words[2]);
            _times[(key, words[3], Moment.Seen, words[4])] = nowMs;
            _times[(key, words[3], Moment.Active, words[4])] = nowMs;
        }
        return response;
    }

    /// <summary>Carries out XREADGROUP without waiting.</summary>
    public RespValue Read(RedisDatabase database, string[] words, long nowMs)
    {
        var response = database.RunWithoutWaiting(words);
        if (response.IsError)
        {
            return response;
        }
        var at = RedisCommand.StreamOption(words, "GROUP");
        var streams = response.Type == '%' ? response.List.Chunk(2) : response.List.Select(one => one.List);
        var read = streams.ToLookup(static stream => stream[0].Text!, static stream => stream[1].List);
        foreach (var key in RedisCommand.Of(words)!.Keys(words))
        {
            var entries = read[key].SelectMany(static some => some).Where(static one => !one.List[1].IsNull);
            OnDelivered(new(database.Key(key), words[at + 1], words[at + 2]), entries, nowMs, nowMs);
        }
        return response;
    }

    /// <summary>Carries out XCLAIM or XAUTOCLAIM.</summary>
    public RespValue Claim(RedisDatabase database, string[] words, long nowMs)
    {
        var isFiltered = words.Integer(4) > 0;
        if (isFiltered)
        {
            MarkIdleEntries(database.Plain, words[1], words[2], nowMs - words.Integer(4)!.Value);
        }
        var response = database.Run(isFiltered ? words.With(4, RedisWords.Of(YearMs)) : words);
        if (!response.IsError)
        {
            var claimed = words.Option(0) == "XCLAIM" ? response : response.List[1];
            var consumer = new Consumer(database.Key(words[1]), words[2], words[3]);
            OnDelivered(consumer, claimed.List, DeliveryTime(words, nowMs), nowMs);
        }
        return response;
    }

    /// <summary>Carries out XPENDING.</summary>
    public RespValue Pending(RedisDatabase database, string[] words, long nowMs)
    {
        var response = database.Run(words);
        if (response.IsError || words.Length == 3)
        {
            return response;
        }
        var (first, idleMin) = words.Option(3) == "IDLE" ? (5, words.Integer(4)) : (3, 0);
        var all = database.Run([.. words[..3], .. words[first..].With(2, AllEntries)]);
        var entries =
            from entry in all.List
            let idle = nowMs - _times[(database.Key(words[1]), words[2], Moment.Delivered, IdOf(entry))]
            where idle >= idleMin
            select entry.WithItems([entry.List[0], entry.List[1], RespValue.Of(idle), entry.List[3]]);
        return all.WithItems(entries.Take((int)Math.Clamp(words.Integer(first + 2)!.Value, 0, int.MaxValue)));
    }

    /// <summary>Carries out XINFO.</summary>
    public RespValue Describe(RedisDatabase database, string[] words, long nowMs)
    {
        if (words.Option(1) == "STREAM" && words.Option(3) == "FULL")
        {
            throw new RedisRefusalException("XINFO STREAM FULL", "Use XINFO GROUPS and XPENDING.");
        }
        var response = database.Run(words);
        return words.Option(1) != "CONSUMERS" || response.IsError
            ? response
            : response.WithItems(response.List.Select(WithVirtualTimes));

        RespValue WithVirtualTimes(RespValue consumer)
        {
            var (key, name) = (database.Key(words[2]), consumer.Field("name")!.Text!);
            var seen = RespValue.Of(nowMs - _times[(key, words[3], Moment.Seen, name)]);
            var active = RespValue.Of(nowMs - _times[(key, words[3], Moment.Active, name)]);

            // Redis 7.0 has only the field "idle", with the meaning that "inactive" has later.
            return consumer.Field("inactive") switch
            {
                null => consumer.WithField("idle", active),
                { Number: < 0 } => consumer.WithField("idle", seen),
                _ => consumer.WithField("idle", seen).WithField("inactive", active),
            };
        }
    }

    private static string IdOf(RespValue entry) => entry.Text ?? entry.List[0].Text!;

    /// <summary>XCLAIM can backdate a delivery.</summary>
    private static long DeliveryTime(string[] words, long nowMs)
    {
        var time = (Int128)nowMs;
        for (var at = 5; at < words.Length; at++)
        {
            time = words.Option(at) switch
            {
                "IDLE" => nowMs - (Int128)words.Integer(at + 1)!.Value,
                "TIME" => words.Integer(at + 1)!.Value,
                _ => time,
            };
        }
        return time < 0 || time > nowMs ? nowMs : (long)time;
    }

    private void OnDelivered(Consumer consumer, IEnumerable<RespValue> entries, long timeMs, long nowMs)
    {
        var (key, group, name) = consumer;
        _times[(key, group, Moment.Seen, name)] = nowMs;
        _times.TryAdd((key, group, Moment.Active, name), nowMs);
        foreach (var entry in entries)
        {
            _times[(key, group, Moment.Delivered, IdOf(entry))] = timeMs;
            _times[(key, group, Moment.Active, name)] = nowMs;
        }
    }

    /// <summary>Skips deleted entries, because any claim would remove them from the pending list.</summary>
    private void MarkIdleEntries(RedisDatabase database, string key, string group, long deliveredMsMax)
    {
        foreach (var entry in database.Run("XPENDING", key, group, "-", "+", AllEntries).List)
        {
            var (id, owner) = (IdOf(entry), entry.List[1].Text!);
            var isIdle = _times[(database.Key(key), group, Moment.Delivered, id)] <= deliveredMsMax;
            var seemsIdle = entry.List[2].Number >= YearMs;
            if (isIdle != seemsIdle && database.Run("XRANGE", key, id, id).Items is [_])
            {
                var idle = RedisWords.Of(isIdle ? 2 * YearMs : 0);
                database.Run("XCLAIM", key, group, owner, "0", id, "IDLE", idle, "JUSTID");
            }
        }
    }

    private sealed record Consumer(RedisKeyName Key, string Group, string Name);
}
