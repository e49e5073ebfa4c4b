using System;
using System.Linq;
using System.Threading.Tasks;
using Medallion.Threading.Redis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using RedLockNet.SERedis;
using StackExchange.Redis;

// Uses Redis as services do, and prints what it sees. The argument is the connection string.
await using var connection = await ConnectionMultiplexer.ConnectAsync(args[0]);
var (redis, server) = (connection.GetDatabase(), connection.GetServers()[0]);
var lifetime = TimeSpan.FromMinutes(1);
Console.WriteLine($"client {typeof(IDatabase).Assembly.GetName().Version!.Major}, {server.Protocol}");
if (ConfigurationOptions.Parse(args[0]).AllowAdmin)
{
    await server.ClientListAsync();
}
await Lifetimes();
await Messages();
await Locks();
Console.WriteLine("end");

async Task Lifetimes()
{
    using var cache = new RedisCache(new RedisCacheOptions { Configuration = args[0] });
    var sliding = new DistributedCacheEntryOptions { SlidingExpiration = lifetime };
    await cache.SetStringAsync("sliding", "x", sliding);
    cache.SetString("fixed", "x", new() { AbsoluteExpirationRelativeToNow = lifetime });
    redis.StringSet("plain", 1, lifetime);
    await redis.ScriptEvaluateAsync("redis.call('set', KEYS[1], 1, 'ex', ARGV[1])", ["script"], [60]);
    var transaction = redis.CreateTransaction();
    transaction.AddCondition(Condition.KeyNotExists("multi"));
    _ = transaction.SetAddAsync("multi", ["a", "b"]);
    _ = transaction.KeyExpireAsync("multi", lifetime);
    await transaction.ExecuteAsync();
    for (var round = 0; round < 2; round++)
    {
        await Task.Delay(lifetime * 0.7);
        await cache.RefreshAsync("sliding");
        var keys = server.Keys().Select(static key => $"{key}").Order(StringComparer.Ordinal);
        Console.WriteLine($"keys: {string.Join(' ', keys)}");
    }
}

async Task Messages()
{
    var news = await connection.GetSubscriber().SubscribeAsync(RedisChannel.Pattern("news.*"));
    var receivers = await redis.PublishAsync(RedisChannel.Literal("news.sport"), "goal");
    Console.WriteLine($"published to {receivers}: {(await news.ReadAsync()).Message}");

    await redis.StreamCreateConsumerGroupAsync("jobs", "workers");
    await redis.StreamAddAsync("jobs", "name", "wash");
    await redis.StreamReadGroupAsync("jobs", "workers", "ann");
    await Task.Delay(lifetime);
    var claimed = await redis.StreamAutoClaimAsync("jobs", "workers", "bob", 59_000, "0");
    Console.WriteLine($"claimed: {claimed.ClaimedEntries.Single()["name"]}");

    var before = DateTime.UtcNow;
    var popped = await redis.ExecuteAsync("BLPOP", "none", 3);
    Console.WriteLine($"waited {(DateTime.UtcNow - before).TotalSeconds:0} s in vain: {popped.IsNull}");
}

// Both libraries extend their locks in the background, so a lock outlasts its lifetime.
async Task Locks()
{
    using var factory = RedLockFactory.Create([connection]);
    var other = new RedisDistributedLock("other", redis);
    await using (await factory.CreateLockAsync("red", lifetime))
    await using (await other.AcquireAsync())
    {
        await Task.Delay(lifetime * 2);
        await TryLocks();
    }
    await TryLocks();

    async Task TryLocks()
    {
        await using var red = await factory.CreateLockAsync("red", lifetime);
        await using var handle = await other.TryAcquireAsync();
        Console.WriteLine($"locks are free: {red.IsAcquired} {handle is not null}");
    }
}
