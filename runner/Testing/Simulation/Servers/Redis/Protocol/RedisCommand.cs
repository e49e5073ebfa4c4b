using System;
using System.Collections.Frozen;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Describes a command that takes keys. The bridge passes only these commands to the real server, because it
/// must give each key the prefix of its run.
/// </summary>
/// <param name="IsWrite">True if the command may change its keys.</param>
/// <param name="FindKeys">Returns the indexes of the keys, which may lie beyond a malformed command.</param>
internal sealed record RedisCommand(bool IsWrite, Func<string[], IEnumerable<int>> FindKeys)
{
    private static readonly FrozenDictionary<string, RedisCommand> Table = new[]
    {
        Rows(
            static _ => [1],
            reads: "BITCOUNT BITFIELD_RO BITPOS DIGEST EXPIRETIME GEODIST GEOHASH GEOPOS GEOSEARCH GET "
                + "GEORADIUS_RO GEORADIUSBYMEMBER_RO GETBIT GETRANGE HEXISTS HGET HGETALL HKEYS HLEN HMGET "
                + "HRANDFIELD HSCAN HSTRLEN HVALS LINDEX LLEN LPOS LRANGE PEXPIRETIME PTTL SCARD SISMEMBER "
                + "SMEMBERS SMISMEMBER SRANDMEMBER SSCAN STRLEN SUBSTR TTL TYPE XLEN XPENDING XRANGE "
                + "XREVRANGE ZCARD ZCOUNT ZLEXCOUNT ZMSCORE ZRANDMEMBER ZRANGE ZRANGEBYLEX ZRANGEBYSCORE "
                + "ZRANK ZREVRANGE ZREVRANGEBYLEX ZREVRANGEBYSCORE ZREVRANK ZSCAN ZSCORE",
            writes: "APPEND BITFIELD DECR DECRBY DELEX DELIFEQ EXPIRE EXPIREAT GEOADD GETDEL GETEX GETSET "
                + "HDEL HGETDEL HINCRBY HINCRBYFLOAT HMSET HSET HSETNX INCR INCRBY INCRBYFLOAT LINSERT LPOP "
                + "LPUSH LPUSHX LREM LSET LTRIM PERSIST PEXPIRE PEXPIREAT PFADD PSETEX RPOP RPUSH RPUSHX "
                + "SADD SET SETBIT SETEX SETNX SETRANGE SPOP SREM XACK XACKDEL XADD XAUTOCLAIM XCLAIM XDEL "
                + "XDELEX XSETID XTRIM ZADD ZINCRBY ZPOPMAX ZPOPMIN ZREM ZREMRANGEBYLEX ZREMRANGEBYRANK "
                + "ZREMRANGEBYSCORE"),
        Rows(static _ => [2], reads: "OBJECT XINFO", writes: "XGROUP"),
        Rows(
            static _ => [1, 2],
            reads: "LCS",
            writes: "BLMOVE BRPOPLPUSH COPY GEOSEARCHSTORE LMOVE RENAME RENAMENX RPOPLPUSH SMOVE "
                + "ZRANGESTORE"),
        Rows(
            static words => Between(1, words.Length),
            reads: "EXISTS MGET PFCOUNT SDIFF SINTER SUNION TOUCH",
            writes: "DEL PFMERGE SDIFFSTORE SINTERSTORE SUNIONSTORE UNLINK"),
        Rows(static words => Between(2, words.Length), reads: "", writes: "BITOP"),
        Rows(static words => Between(1, words.Length - 1), "", writes: "BLPOP BRPOP BZPOPMAX BZPOPMIN"),
        Rows(static words => Between(1, words.Length).Where(static at => at % 2 == 1), "", "MSET MSETNX"),
        Rows(
            static words => Counted(words, 1),
            reads: "SINTERCARD ZDIFF ZINTER ZINTERCARD ZUNION",
            writes: "LMPOP ZMPOP"),
        Rows(static words => Counted(words, 2), "EVAL_RO EVALSHA_RO", writes: "BLMPOP BZMPOP EVAL EVALSHA"),
        Rows(static words => [1, .. Counted(words, 2)], "", writes: "ZDIFFSTORE ZINTERSTORE ZUNIONSTORE"),
        Rows(static words => Named(words, 6, "STORE", "STOREDIST"), reads: "", writes: "GEORADIUS"),
        Rows(static words => Named(words, 5, "STORE", "STOREDIST"), reads: "", writes: "GEORADIUSBYMEMBER"),
        Rows(static words => Named(words, 2, "STORE", "BY", "GET"), reads: "SORT_RO", writes: "SORT"),
        Rows(Streams, reads: "XREAD", writes: "XREADGROUP"),
    }.SelectMany(static rows => rows).ToFrozenDictionary();

    public static IEnumerable<string> Names => Table.Keys;

    public static RedisCommand? Of(string[] words) => Table.GetValueOrDefault(words.Option(0));

    /// <summary>Returns the index of an option of XREAD or XREADGROUP, or the number of words.</summary>
    public static int StreamOption(string[] words, string name)
    {
        var at = 1;
        while (at < words.Length && words.Option(at) != name && words.Option(at) != "STREAMS")
        {
            at += words.Option(at) switch
            {
                "GROUP" => 3,
                "COUNT" or "BLOCK" => 2,
                _ => 1,
            };
        }
        return words.Option(at) == name ? at : words.Length;
    }

    public int[] KeyIndexes(string[] words) => [.. FindKeys(words).Where(at => at < words.Length)];

    public string[] Keys(string[] words) => Array.ConvertAll(KeyIndexes(words), at => words[at]);

    private static IEnumerable<KeyValuePair<string, RedisCommand>> Rows(
        Func<string[], IEnumerable<int>> keys, string reads, string writes)
    {
        return Some(reads, new(false, keys)).Concat(Some(writes, new(true, keys)));

        static IEnumerable<KeyValuePair<string, RedisCommand>> Some(string names, RedisCommand command) =>
            names.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(name => KeyValuePair.Create(name, command));
    }

    private static IEnumerable<int> Between(int first, int end) =>
        Enumerable.Range(first, Math.Max(0, end - first));

    private static IEnumerable<int> Counted(string[] words, int countAt) =>
        Enumerable.Range(countAt + 1, (int)Math.Clamp(words.Integer(countAt) ?? 0, 0, words.Length));

    private static IEnumerable<int> Streams(string[] words)
    {
        var first = StreamOption(words, "STREAMS") + 1;
        return Between(first, first + ((words.Length - first) / 2));
    }

    /// <summary>The first key, and each word after one of these options. "GET #" names no key.</summary>
    private static IEnumerable<int> Named(string[] words, int first, params string[] options)
    {
        yield return 1;
        for (var at = first; at + 1 < words.Length; at++)
        {
            var option = words.Option(at);
            if (options.Contains(option) && (option, words[++at]) is not ("GET", "#"))
            {
                yield return at;
            }
        }
    }
}
