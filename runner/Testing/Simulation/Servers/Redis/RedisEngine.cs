using System;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The Redis of one run. The real server holds the data and computes the responses. This class sends each
/// command that involves time, chance or the whole server to the part that controls it.
/// </summary>
internal sealed class RedisEngine
{
    private readonly RedisOrder _order;
    private readonly RedisScans _scans;
    private readonly RedisScripts _scripts;
    private readonly RedisGroups _groups = new();
    private long _startedAtMs;

    public RedisEngine(RedisStore store, IRedisClock clock, Prng random)
    {
        (Store, Clock, _order, Catalogue) = (store, clock, new(random), new(store.Link));
        (_scans, _scripts, Channels) = (new(_order), new(Catalogue, random), new(_order));
        Waiters = new(PerformOnKeys);
        store.Written = Waiters.OnWritten;
        _startedAtMs = NowMs;
    }

    public RedisStore Store { get; }

    public RedisCatalogue Catalogue { get; }

    public RedisChannels Channels { get; }

    public RedisWaiters Waiters { get; }

    public IRedisClock Clock { get; }

    public long NowMs => Clock.NowMicroseconds / 1_000;

    /// <summary>The data survives, as with an append-only file that is always synced.</summary>
    public void Restart()
    {
        _scripts.Forget();
        _startedAtMs = NowMs;
    }

    /// <summary>Carries out a command that the catalogue accepts, and that needs no connection.</summary>
    /// <param name="database">The selected database, which SELECT changes.</param>
    /// <param name="words">The command.</param>
    /// <exception cref="RedisRefusalException">The command cannot be controlled.</exception>
    public RespValue Perform(ref RedisDatabase database, string[] words)
    {
        if (words.Option(0) != "SELECT")
        {
            return RedisCommand.Of(words) is null
                ? PerformOnServer(database, words)
                : PerformOnKeys(database, words);
        }
        if (words.Integer(1) is not (>= 0 and < RedisDatabase.Count and var number))
        {
            return words.Integer(1) is null
                ? RespValue.NotAnInteger
                : RespValue.Error("ERR DB index is out of range");
        }
        database = database with { Number = (int)number };
        return RespValue.Ok;
    }

    private RespValue PerformOnKeys(RedisDatabase database, string[] words) => words.Option(0) switch
    {
        "SET" or "GETEX" or "SETEX" or "PSETEX" or "EXPIRE" or "PEXPIRE" or "EXPIREAT" or "PEXPIREAT" =>
            RedisLifetimes.Write(database, words, NowMs),
        "TTL" or "PTTL" or "EXPIRETIME" or "PEXPIRETIME" => RedisLifetimes.Read(database, words, NowMs),
        "SMEMBERS" or "SINTER" or "SUNION" or "SDIFF" => _order.OfSet(database.Run(words)),
        "HGETALL" or "HKEYS" or "HVALS" => _order.OfHash(database, words),
        "SRANDMEMBER" or "HRANDFIELD" or "ZRANDMEMBER" => _order.RandomMembers(database, words),
        "SPOP" => _order.Pop(database, words),
        "SSCAN" or "HSCAN" or "ZSCAN" => _scans.ScanMembers(database, words),
        "XADD" => RedisStreams.Add(database, words, NowMs),
        "XREADGROUP" when RedisCommand.StreamOption(words, "CLAIM") < words.Length =>
            throw new RedisRefusalException("XREADGROUP CLAIM", "Use XAUTOCLAIM."),
        "XREADGROUP" => _groups.Read(database, words, NowMs),
        "XCLAIM" or "XAUTOCLAIM" => _groups.Claim(database, words, NowMs),
        "XPENDING" => _groups.Pending(database, words, NowMs),
        "XINFO" => _groups.Describe(database, words, NowMs),
        "XGROUP" => _groups.Manage(database, words, NowMs),
        "XREAD" or "BLPOP" or "BRPOP" or "BLMOVE" or "BRPOPLPUSH" or "BLMPOP" or "BZPOPMIN" or "BZPOPMAX"
            or "BZMPOP" => database.RunWithoutWaiting(words),
        "RENAME" or "RENAMENX" or "COPY" => Copy(database, words),
        "SORT" or "SORT_RO" when HasOrderOfSet(database, words) =>
            throw new RedisRefusalException("SORT BY on a set", "Sort by numbers, or use a list."),
        "OBJECT" when words.Option(1) != "ENCODING" => throw Refusal(words),
        "EVAL" or "EVALSHA" or "EVAL_RO" or "EVALSHA_RO" => Evaluate(database, words),
        _ => database.Run(words),
    };

    private RespValue PerformOnServer(RedisDatabase database, string[] words)
    {
        var name = Catalogue.FullName(words);
        return name switch
        {
            "ping" or "echo" => Store.Link.Ask(words),
            "time" => RespValue.Strings(
                RedisWords.Of(Clock.NowMicroseconds / 1_000_000),
                RedisWords.Of(Clock.NowMicroseconds % 1_000_000)),
            "keys" => RespValue.Strings(
                _order.Arrange(database.Keys.Where(key => RedisWords.Matches(words[1], key)))),
            "scan" => _scans.ScanKeys(database, words),
            "randomkey" => _order.RandomKey(database),
            "dbsize" => RespValue.Of(database.Keys.Count()),
            "flushdb" or "flushall" => Flush(database, words),
            "publish" or "spublish" => Channels.Publish(words),
            "pubsub|channels" or "pubsub|numsub" or "pubsub|numpat" or "pubsub|shardchannels"
                or "pubsub|shardnumsub" => Channels.Describe(words),
            "script|load" or "script|exists" or "script|flush" => _scripts.Manage(Store.Link, words),
            "info" => RedisFacts.Information(Store, words, NowMs, _startedAtMs),
            "config|get" => RedisFacts.Configuration(words),
            "role" => RespValue.Array(RespValue.Of("master"), RespValue.Of(0), RespValue.Array()),
            _ when words.Option(0) is "CLUSTER" or "READONLY" or "READWRITE" or "ASKING" =>
                RespValue.Error("ERR This instance has cluster support disabled"),
            _ => throw Refusal(words),
        };
    }

    /// <summary>Members with equal or no weights would stay in the order of the real hash table.</summary>
    private static bool HasOrderOfSet(RedisDatabase database, string[] words)
    {
        var options = Enumerable.Range(0, words.Length).Select(words.Option).ToList();
        var at = options.IndexOf("BY", 2) + 1;
        return at > 0 && (options.Contains("ALPHA") || !words.Option(at).Contains('*'))
            && database.TypeOf(words[1]) == "set";
    }

    private RedisRefusalException Refusal(string[] words) => new(
        Catalogue.FullName(words).Replace('|', ' ').ToUpperInvariant(),
        "Replace the code that sends this command in ConfigureServices.");

    private RespValue Copy(RedisDatabase database, string[] words)
    {
        if (Enumerable.Range(3, words.Length).Any(at => words.Option(at) == "DB"))
        {
            throw new RedisRefusalException("COPY DB", "Copy within one database.");
        }
        var response = database.Run(words);
        if (response.Text is "OK" or "1")
        {
            _groups.OnCopied(database.Key(words[1]), database.Key(words[2]));
        }
        return response;
    }

    private RespValue Flush(RedisDatabase database, string[] words)
    {
        if (words.Length > 2 || words.Option(1) is not ("" or "SYNC" or "ASYNC"))
        {
            return RespValue.SyntaxError;
        }
        Store.Delete(words.Option(0) == "FLUSHALL" ? Store.Keys : database.Keys.Select(database.Key));
        return RespValue.Ok;
    }

    private RespValue Evaluate(RedisDatabase database, string[] words)
    {
        var selected = database.Plain;    // a script's SELECT ends with the script
        return _scripts.Evaluate(Store.LinkFor(database.IsResp3), words, call => Perform(ref selected, call));
    }
}

/// <summary>The virtual time of a <see cref="RedisEngine"/>.</summary>
internal interface IRedisClock
{
    /// <summary>The time since 1970.</summary>
    long NowMicroseconds { get; }

    /// <summary>Called for the timeout of a blocking command.</summary>
    void After(double ms, Action step);
}
