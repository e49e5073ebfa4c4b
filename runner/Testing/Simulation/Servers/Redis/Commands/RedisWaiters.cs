using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Holds the clients that wait in a blocking command. After a write to one of their keys, it repeats their
/// commands, the oldest first. No connection to the real server ever waits.
/// </summary>
/// <param name="attempt">Carries out a command without waiting.</param>
internal sealed class RedisWaiters(Func<RedisDatabase, string[], RespValue> attempt)
{
    private readonly List<RedisWaiter> _waiters = [];
    private readonly HashSet<RedisWaiter> _signalled = [];

    /// <summary>Returns a valid command's timeout: 0 for none, and null if it never waits.</summary>
    public static double? TimeoutMs(string[] words) => words.Option(0) switch
    {
        "BLPOP" or "BRPOP" or "BZPOPMIN" or "BZPOPMAX" or "BLMOVE" or "BRPOPLPUSH" => Seconds(words[^1]),
        "BLMPOP" or "BZMPOP" => Seconds(words[1]),
        "XREAD" or "XREADGROUP" => words.Integer(RedisCommand.StreamOption(words, "BLOCK") + 1),
        _ => null,
    };

    public RedisWaiter Add(RedisDatabase database, string[] words, Action<RespValue> respond)
    {
        var keys = RedisCommand.Of(words)!.Keys(words);
        _waiters.Add(new RedisWaiter(
            database,
            words.Option(0) == "XREAD" ? RedisStreams.WithFixedIds(database, words) : words,
            words.Option(0) is "BLMOVE" or "BRPOPLPUSH" ? keys[..1] : keys,
            respond));
        return _waiters[^1];
    }

    /// <summary>Returns false if the wait has already ended.</summary>
    public bool Remove(RedisWaiter waiter)
    {
        _signalled.Remove(waiter);
        return _waiters.Remove(waiter);
    }

    public void OnWritten(RedisKeyName key) => _signalled.UnionWith(
        _waiters.Where(one => one.Database.Number == key.Database && one.Keys.Contains(key.Name)));

    /// <summary>Call this after a whole command, transaction or script.</summary>
    public void Serve()
    {
        while (_waiters.Find(_signalled.Contains) is { } waiter)
        {
            var signalled = _signalled.ToList();
            var response = IsReady(waiter) ? attempt(waiter.Database, waiter.Words) : RespValue.Null;
            if (response.IsNull)
            {
                // The attempt counts as a write, but it has changed nothing.
                _signalled.IntersectWith(signalled);
                _signalled.Remove(waiter);
            }
            else
            {
                Remove(waiter);
                waiter.Respond(response);
            }
        }
    }

    private static double Seconds(string word) =>
        double.TryParse(word, CultureInfo.InvariantCulture, out var seconds)
            ? Math.Ceiling(seconds * 1_000)
            : throw new RedisRefusalException($"the timeout {word}", "Give it as a decimal number.");

    /// <summary>A key of another type wakes no client. A group's reader learns of any loss.</summary>
    private static bool IsReady(RedisWaiter waiter)
    {
        var name = waiter.Words.Option(0);
        var type = name[0] == 'X' ? "stream" : name[1] == 'Z' ? "zset" : "list";
        return name == "XREADGROUP" || waiter.Keys.Any(key => waiter.Database.TypeOf(key) == type);
    }
}

/// <summary>A blocking command that has found nothing, and the keys that it waits for.</summary>
internal sealed record RedisWaiter(
    RedisDatabase Database, string[] Words, string[] Keys, Action<RespValue> Respond);
