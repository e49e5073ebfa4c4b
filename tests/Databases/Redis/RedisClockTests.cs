using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Time and chance in Redis follow the virtual clock and the seed.</summary>
public sealed class RedisClockTests
{
    private const string Third = "[[s [[1700000000005-0 [n 3]]]]]";

    [FactWith(Need.Redis)]
    public void A_key_lives_until_its_virtual_deadline() => Play("""
        SET a 1 EX 10 -> OK
        PSETEX b 1500 1 -> OK
        RPUSH c 1 -> 1
        EXPIREAT c 1700000020 -> 1
        +1500
        PTTL b -> 0
        TTL a -> 9
        TIME -> [1700000001 500000]
        +1
        EXISTS b -> 0
        SET a 2 KEEPTTL -> OK
        RENAME a d -> OK
        PEXPIRETIME d -> 1700000010000
        EXPIRE d 5 GT -> 0
        +8500
        KEYS * -> [c]
        PERSIST c -> 1
        +1000000
        DBSIZE -> 1
        EXPIRE c 0 -> 1
        DBSIZE -> 0
        """);

    [FactWith(Need.Redis)]
    public void A_watched_key_that_expires_aborts_the_transaction() => Play("""
        SET lock me PX 100 -> OK
        WATCH lock -> OK
        MULTI -> OK
        SET work 1 -> QUEUED
        +101
        EXEC -> nil
        GET work -> nil
        """);

    [FactWith(Need.Redis)]
    public void A_script_has_the_virtual_clock() => Play("""
        EVAL `redis.call('set', KEYS[1], 1, 'px', ARGV[1]) return redis.call('time')[1]` 1 a 50 -> 1700000000
        +20
        EVAL `return redis.call('pttl', 'a')` 0 -> 30
        +31
        EVAL `return redis.call('exists', 'a')` 0 -> 0
        """);

    [FactWith(Need.Redis)]
    public void A_restart_keeps_the_data_and_loses_the_scripts()
    {
        using var bench = new RedisBench();
        var id = bench.Ask("SCRIPT LOAD `return redis.call('incr', 'n')`").Text;
        bench.Play($"EVALSHA {id} 0 -> 1");

        bench.Engine.Restart();

        Assert.StartsWith("NOSCRIPT", bench.Ask($"EVALSHA {id} 0").Text);
        bench.Play("GET n -> 1");
    }

    [FactWith(Need.Redis)]
    public void Blocked_clients_wake_in_their_order_or_at_their_virtual_timeout() => Play("""
        b: BLPOP x y 0
        c: BLMOVE y z LEFT LEFT 0
        d: BRPOP z 2.5
        e: BZPOPMIN y 1
        SET x text -> OK
        DEL x -> 1
        RPUSH y 1 2 -> 2, b: [y 1], c: 2, d: [z 2]
        +999
        +1 -> e: nil
        b: BLPOP x 0
        MULTI -> OK
        RPUSH x 1 -> QUEUED
        BLPOP x 0 -> QUEUED
        BLPOP x 0 -> QUEUED
        EXEC -> [1 [x 1] nil]
        EVAL `return redis.call('rpush', 'x', 3)` 0 -> 1, b: [x 3]
        """);

    [FactWith(Need.Redis)]
    public void Stream_ids_and_waits_follow_the_virtual_clock() => Play($"""
        XADD s * n 1 -> 1700000000000-0
        XADD s MAXLEN ~ 100 * n 2 -> 1700000000000-1
        b: XREAD BLOCK 0 STREAMS s $
        XGROUP CREATE s g $ -> OK
        c: XREADGROUP GROUP g c BLOCK 0 STREAMS s >
        d: XREADGROUP GROUP g d BLOCK 9 STREAMS s >
        +5
        XADD s * n 3 -> 1700000000005-0, b: {Third}, c: {Third}
        +4 -> d: nil
        XADD s 1800000000000-4 n 4 -> 1800000000000-4
        XADD s * n 5 -> 1800000000000-5
        """);

    [FactWith(Need.Redis)]
    public void Pending_entries_are_idle_in_virtual_time()
    {
        using var bench = new RedisBench();
        bench.Play("""
            XGROUP CREATE s g 0 MKSTREAM -> OK
            XADD s 1 n 1 -> 1-0
            XADD s 2 n 2 -> 2-0
            XREADGROUP GROUP g ann COUNT 1 STREAMS s > -> [[s [[1-0 [n 1]]]]]
            +1000
            XREADGROUP GROUP g ann STREAMS s > -> [[s [[2-0 [n 2]]]]]
            +500
            XPENDING s g - + 10 -> [[1-0 ann 1500 1] [2-0 ann 500 1]]
            XPENDING s g IDLE 501 - + 10 -> [[1-0 ann 1500 1]]
            XCLAIM s g bob 1501 1 2 -> []
            XAUTOCLAIM s g bob 1500 0 -> [0-0 [[1-0 [n 1]]] []]
            XCLAIM s g bob 100 1 2 IDLE 70 JUSTID -> [2-0]
            RENAME s t -> OK
            +1
            XPENDING t g - + 10 -> [[1-0 bob 1 2] [2-0 bob 71 1]]
            """);

        var consumers = bench.Ask("XINFO CONSUMERS t g").List;
        Assert.Equal([501, 1], consumers.Select(static one => one.Field("idle")!.Number));
    }

    [FactWith(Need.Redis)]
    public void Messages_reach_the_subscribers_of_channels_and_patterns() => Play("""
        b: SUBSCRIBE news sport -> [[subscribe news 1] [subscribe sport 2]]
        c: PSUBSCRIBE n* -> [[psubscribe n* 1]]
        PUBLISH news hi -> b: [message news hi], c: [pmessage n* news hi], 2
        PUBSUB NUMSUB news none -> [news 1 none 0]
        b: PING -> [pong ]
        b: UNSUBSCRIBE news -> [[unsubscribe news 1]]
        c: PUNSUBSCRIBE -> [[punsubscribe n* 0]]
        EVAL `return redis.call('publish', 'sport', 1)` 0 -> b: [message sport 1], 1
        PUBLISH news hi -> 0
        """);

    [TheoryWith(Need.Redis)]
    [InlineData("KEYS *")]
    [InlineData("SCAN 0")]
    [InlineData("RANDOMKEY")]
    [InlineData("SMEMBERS set")]
    [InlineData("SSCAN set 0")]
    [InlineData("SPOP set 3")]
    [InlineData("SRANDMEMBER set -3")]
    [InlineData("HGETALL hash")]
    [InlineData("HRANDFIELD hash 3 WITHVALUES")]
    [InlineData("ZRANDMEMBER sorted 3")]
    [InlineData("EVAL `return {math.random(1000000), redis.call('spop', 'set')}` 0")]
    public void Orders_and_random_choices_depend_only_on_the_seed(string command)
    {
        using var first = Filled(seed: 1);
        using var again = Filled(seed: 1);    // on another server, whose hash tables have another order
        using var other = Filled(seed: 2);

        var responses = Array.ConvertAll([first, again, other], one => RedisBench.Show(one.Ask(command)));

        Assert.Equal(responses[0], responses[1]);
        Assert.NotEqual(responses[0], responses[2]);
    }

    [TheoryWith(Need.Redis)]
    [InlineData("SCAN", "DEL", "key")]
    [InlineData("SSCAN set", "SREM set", "member")]
    public void A_scan_returns_each_item_while_others_are_removed(string scan, string remove, string stem)
    {
        using var bench = Filled(seed: 3);
        var (cursor, seen, pages) = ("0", new List<string>(), 0);
        do
        {
            var page = bench.Ask($"{scan} {cursor} MATCH {stem}* COUNT 7").List;
            seen.AddRange(page[1].List.Select(static one => one.Text!));
            Array.ForEach(page[1].List, item => bench.Ask($"{remove} {item.Text}"));
            (cursor, pages) = (page[0].Text!, pages + 1);
        }
        while (cursor != "0");

        Assert.Equal(Names(stem).Order(), seen.Order());
        Assert.InRange(pages, 20, 30);
    }

    [TheoryWith(Need.Redis)]
    [InlineData("CONFIG SET timeout 1", "CONFIG SET")]
    [InlineData("CLIENT LIST", "CLIENT LIST")]
    [InlineData("OBJECT IDLETIME a", "OBJECT IDLETIME")]
    [InlineData("FCALL f 0", "FCALL")]
    [InlineData("SUBSCRIBE __keyevent@0__:expired", "the keyspace notifications")]
    [InlineData("EVAL `return redis.pcall('dump', 'a')` 0", "DUMP")]
    [InlineData("EVAL `redis.setresp(3)` 0", "redis.setresp(3) in a script")]
    public void A_command_that_cannot_be_controlled_is_refused_by_name(string command, string name)
    {
        using var bench = new RedisBench();

        var refusal = Assert.Throws<RedisRefusalException>(() => bench.Ask(command));

        Assert.StartsWith($"used {name} of Redis, which the simulator does not control.", refusal.Message);
    }

    private static void Play(string transcript)
    {
        using var bench = new RedisBench();
        bench.Play(transcript);
    }

    private static IEnumerable<string> Names(string stem) => Enumerable.Range(0, 150).Select(at => stem + at);

    private static RedisBench Filled(ulong seed)
    {
        var bench = new RedisBench(seed);
        bench.Ask(["MSET", .. Names("key").SelectMany(static name => new[] { name, "1" })]);
        bench.Ask(["SADD", "set", .. Names("member")]);
        bench.Ask(["HSET", "hash", .. Names(new string('f', 70))]);    // too long for the compact form
        bench.Ask(["ZADD", "sorted", .. Names("member").SelectMany(static name => new[] { "1", name })]);
        return bench;
    }
}
