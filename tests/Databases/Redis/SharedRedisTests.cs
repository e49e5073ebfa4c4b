using System;
using System.IO;
using System.Linq;
using Testbed.Testing.Simulation.Servers;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A server of the test's own plays the one in TESTBED_REDIS, with data of other users.</summary>
public sealed class SharedRedisTests
{
    [FactWith(Need.Redis)]
    public void Runs_see_and_change_neither_the_data_of_others_nor_each_other()
    {
        using var shared = new SharedServer();
        using var listener = new RedisLink(shared.Address);
        listener.Demand("SUBSCRIBE", "news");
        var script = shared.Owner.Demand("SCRIPT", "LOAD", "return 1").Text!;
        using (RedisBench first = new(1, shared.Address), second = new(1, shared.Address))
        {
            second.Play("SET precious second -> OK");
            first.Play($"""
                GET precious -> nil
                KEYS * -> []
                SCRIPT EXISTS {script} -> [0]
                PUBLISH news hello -> 0
                SET precious first PX 1 -> OK
                +2
                EVAL `return redis.call('del', 'precious')` 0 -> 0
                EVAL `return _G.redis.pcall('del', 'precious').err ~= nil` 0 -> 1
                RPUSH list 1 -> 1
                SORT list STORE precious -> 1
                SELECT 1 -> OK
                FLUSHDB -> OK
                FLUSHALL -> OK
                SCRIPT FLUSH -> OK
                SET left over -> OK
                """);
            Assert.Throws<RedisRefusalException>(() => first.Ask("CONFIG SET timeout 1"));
            second.Play("GET precious -> second");
        }

        Assert.Equal("[precious]", shared.Ask("KEYS *"));
        Assert.Equal(("theirs", "-1"), (shared.Ask("GET precious"), shared.Ask("TTL precious")));
        Assert.Equal("[1]", shared.Ask($"SCRIPT EXISTS {script}"));
        Assert.Equal("[pong ]", RedisBench.Show(listener.Ask("PING")));    // and no message before it
    }

    [FactWith(Need.Redis)]
    public void A_run_removes_the_keys_of_a_killed_run_but_not_those_of_a_running_one()
    {
        using var shared = new SharedServer();
        using var running = new RedisBench(1, shared.Address);
        running.Ask("SET mine 1");
        using (var killed = new RedisStore(shared.Address))
        {
            new RedisDatabase(killed, 3, IsResp3: false).Run("SET", "lost", "1");
        }
        Deadline.BlockUntil(() => shared.Owner.Ask("PUBSUB", "CHANNELS").List.Length, left => left == 1);
        Assert.Single(shared.Owner.Ask("KEYS", "*lost").List);

        new RedisBench(1, shared.Address).Dispose();

        var names = shared.Owner.Ask("KEYS", "*").List.Select(static key => key.Text!.Split(':')[^1]);
        Assert.Equal(["mine", "precious", "runs"], names.Order());
    }

    [FactWith(Need.Redis)]
    public void A_server_that_would_evict_the_keys_of_others_is_refused()
    {
        using var shared = new SharedServer();
        shared.Ask("CONFIG SET maxmemory 100mb maxmemory-policy allkeys-lru");

        var error = Assert.Throws<IOException>(() => new RedisStore(shared.Address));

        Assert.StartsWith("it evicts keys when its memory is full", error.Message);
        Assert.Equal("[precious]", shared.Ask("KEYS *"));
    }

    [FactWith(Need.Redis)]
    public void The_login_and_the_database_of_the_address_are_used()
    {
        using var shared = new SharedServer();
        shared.Ask("CONFIG SET requirepass right");
        var address = shared.Address with { Password = "right", Database = "2" };

        var error = Assert.Throws<IOException>(() => new RedisStore(address with { Password = "secret" }));
        using var bench = new RedisBench(1, address);
        bench.Play("SET a 1 -> OK");

        Assert.StartsWith("it refused HELLO: WRONGPASS", error.Message);
        Assert.Contains("db2:keys=2", shared.Ask("INFO keyspace"));
    }

    private sealed class SharedServer : IDisposable
    {
        private readonly PrivateServer _server =
            RedisLauncher.Start(RedisLauncher.Find(RedisLauncher.Folders()), Path.GetTempPath());

        public SharedServer()
        {
            Owner = new RedisLink(Address);
            Owner.Demand("SET", "precious", "theirs");
        }

        public ServerAddress Address => _server.Address with { IsPrivate = false };

        public RedisLink Owner { get; }

        public string Ask(string command) => RedisBench.Show(Owner.Demand(command.Split(' ')));

        public void Dispose()
        {
            Owner.Dispose();
            _server.Dispose();
        }
    }
}
