using System;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Tests.Databases;

/// <summary>
/// Draws commands on a few keys, with some mistakes. A lifetime has either passed or lasts for hours, so that
/// the responses do not depend on the clock.
/// </summary>
internal sealed class GeneratedCommands(Prng random)
{
    // A placeholder such as ?k is replaced by one of its choices.
    private static readonly string[] Forms = """
        SET ?k ?v;SET ?k ?v ?u ?t;SET ?k ?v NX ?u ?t GET;SET ?k ?v ?u ?t ?u ?t;SET ?k ?v KEEPTTL;GET ?k
        SET ?k ?v EXAT ?a;SETEX ?k ?t ?v;PSETEX ?k ?t ?v;GETEX ?k ?u ?t;GETEX ?k PERSIST;GETDEL ?k;TTL ?k
        EXPIRE ?k ?t;PEXPIRE ?k ?t NX;EXPIREAT ?k ?a;EXPIREAT ?k 4100000000 GT;EXPIRE ?k 9 LT NX;PTTL ?k
        PERSIST ?k;INCRBY ?k ?n;INCRBY ?k 9007199254740993;INCRBYFLOAT ?k 0.1;MSET ?k ?v ?k ?v;MGET ?k ?k
        DEL ?k ?k;DEL ?k;UNLINK ?k;EXISTS ?k ?k;TYPE ?k;RENAME ?k ?k;RENAMENX ?k ?k;COPY ?k ?k;KEYS ?p
        SCAN 0 MATCH ?p COUNT 100000;SCAN 0 COUNT 100000 TYPE set;SCAN ?w;SCAN 0 COUNT ?w;SELECT ?d
        RPUSH ?l ?v ?v;LPOP ?l;RPOP ?l ?n;LRANGE ?l 0 -1;LMOVE ?l ?l LEFT RIGHT;LMPOP 2 ?l ?l LEFT
        BLPOP ?l ?l ?b;BLMOVE ?l ?l LEFT LEFT ?b;BLMPOP ?b 1 ?l RIGHT;BZPOPMIN ?z ?b;SORT ?l ALPHA STORE ?k
        SORT ?l BY nosort GET # GET k*;SADD ?s ?v ?v ?v;SREM ?s ?v;SMEMBERS ?s;SUNION ?s ?s;SDIFF ?s ?s
        SINTERSTORE ?s ?s ?s;SSCAN ?s 0 COUNT 1000;SPOP ?s 99;SPOP ?s -1;SRANDMEMBER ?s 99;SINTERCARD ?n ?s
        HSET ?h ?v ?v;HGETALL ?h;HKEYS ?h;HVALS ?h;HDEL ?h ?v;HSCAN ?h 0 MATCH ?p;HRANDFIELD ?h 99 WITHVALUES
        ZADD ?z ?n ?v;ZRANGE ?z 0 -1 WITHSCORES;ZSCORE ?z ?v;ZUNIONSTORE ?z 2 ?z ?z;ZMPOP 1 ?z MIN;ZSCAN ?z 0
        ZRANDMEMBER ?z 99 WITHSCORES;BITOP OR ?k ?k ?k;PFADD ?k ?v;XADD ?x ?i f ?v;XADD ?x ?i f ?v;XDEL ?x ?i
        XRANGE ?x - +;XGROUP CREATE ?x g 0 MKSTREAM;XREADGROUP GROUP g ?c COUNT 1 STREAMS ?x >;XACK ?x g ?i
        XREADGROUP GROUP g ?c STREAMS ?x 0;XREAD BLOCK 1 STREAMS ?x ?x 0 $;XPENDING ?x g;XINFO GROUPS ?x
        XCLAIM ?x g ?c ?m ?i ?i;XCLAIM ?x g ?c 0 ?i IDLE 9000000 FORCE;XAUTOCLAIM ?x g ?c ?m 0 COUNT 2
        XPENDING ?x g IDLE ?m - + ?n;MULTI;EXEC;EXEC;EXEC;DISCARD;WATCH ?k ?l;UNWATCH;PING;ECHO ?v;NOTHING ?v
        GET;CLIENT NOTHING;CLIENT SETNAME ?v;CLIENT GETNAME;CLUSTER NODES;CONFIG GET databases;PUBLISH ?v ?v
        EVAL ?e 1 ?k ?v;EVAL ?e 1 ?k ?v;EVAL ?e 1 ?l ?n;EVAL_RO ?e 1 ?k ?v;EVAL ?e ?n ?k;EVALSHA ?v 0
        """.ReplaceLineEndings(";").Split(';');

    private static readonly string[] Scripts =
    [
        "return redis.call('get', KEYS[1])",
        "local n = redis.call('incrby', KEYS[1], ARGV[1])\nreturn {n, n / 2, 'x', false, true, nil, 1}",
        "\nlocal set = redis.call('set', KEYS[1], 0.1, 'ex', 36000)\nreturn set",
        "return redis.pcall('rpush', KEYS[1], unpack(ARGV))",
        "local ok, problem = pcall(redis.call, 'hget', KEYS[1], 'f') return {tostring(ok), problem}",
        "for i = 1, 3 do redis.call('append', KEYS[1], i) end return redis.call('mget', KEYS[1], 'none')",
        "redis.call('select', 1) return redis.call('exists', KEYS[1])",
        "redis.call('del', KEYS[1])\nreturn missing.field",
        "redis.call('get', {})",
        "redis.call('multi')",
        "redis.call('nothing')",
        "redis.call('get')",
        "return redis.error_reply('MINE ' .. #ARGV)",
        "return {map = {a = {double = 1.5}}}",
        "#!lua flags=no-writes\nredis.call('del', KEYS[1])",
        "return (",
    ];

    public string[] Next() =>
        [.. Pick(Forms).Split(' ').Select(word => word is ['?', var kind] ? Fill(kind) : word)];

    private string Fill(char kind) => kind switch
    {
        'k' => Pick("k1", "k2", "k\u00ff\r\n", "", Pick("l1", "s1", "h1", "z1", "x1")),
        'l' or 's' or 'h' or 'z' or 'x' => random.Chance(1, 12) ? "k1" : kind + Pick("1", "1", "2"),
        'v' => Pick("1", "2", "-7", "a", "b c", "\0\u00fe"),
        'n' => Pick("0", "1", "2", "-1", "x"),
        'u' => Pick("EX", "px"),
        't' => Pick("36000000", "72000000", "0", "-5", "+1", "9223372036854775807"),
        'a' => Pick("4000000000", "1000", "0", "x"),
        'b' => Pick("0.001", "0.001", "-1"),
        'p' => Pick("*", "k?", "[a-l]*", "[^k]1", "*\\1", "k[", "*1*"),
        'w' => Pick("x", "1.5"),
        'd' => Pick("0", "0", "0", "1", "16"),
        'i' => Pick("1", "2-1", "3", "4", "5-*", "9"),
        'c' => Pick("ann", "bob"),
        'm' => Pick("0", "3600000"),
        'e' => Pick(Scripts),
        _ => throw new ArgumentException($"The placeholder {kind} is unknown.", nameof(kind)),
    };

    private string Pick(params string[] choices) => choices[random.Below(choices.Length)];
}
