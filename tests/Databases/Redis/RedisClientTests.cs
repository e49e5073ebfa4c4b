using System;
using System.IO;
using System.Linq;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Unchanged client libraries, and the test itself, use the simulated Redis.</summary>
public sealed class RedisClientTests
{
    [TheoryWith(Need.Redis)]
    [InlineData("CacheHabits", "resp3", "client 3, Resp3")]
    [InlineData("CacheHabits", "resp2", "client 3, Resp2")]
    [InlineData("OldCacheHabits", "resp3", "client 2, Resp3")]
    [InlineData("OldCacheHabits", "resp2", "client 2, Resp2")]
    public void Caches_locks_and_messages_have_virtual_time(string program, string protocol, string first) =>
        Assert.StartsWith("Ok", Check(nameof(Runs.UseAll), program, protocol, first));

    [FactWith(Need.Redis)]
    public void The_test_reads_and_writes_its_servers() =>
        Assert.StartsWith("Ok", Check(nameof(Runs.UseHandles), "", "", ""));

    [FactWith(Need.Redis)]
    public void A_refused_command_fails_the_run_by_its_name()
    {
        var error = Assert.Throws<ClusterPropertyException>(
            () => Check(nameof(Runs.Administer), "CacheHabits", "", ""));

        Assert.Contains("habits used CLIENT LIST of Redis, which the simulator does not", error.Message);
    }

    private static string Check(string method, params object[] arguments) =>
        new ClusterScenario(typeof(Runs), method)
        {
            ConstructorArguments = arguments,
            Settings = new() { MaxTest = 1, Brokers = 1, Faults = ClusterFaults.None, ShrinkRunsMax = 0 },
        }.Check();

    private sealed class Runs(string program, string protocol, string firstLine)
    {
        public void UseAll(SimulatedCluster cluster)
        {
            cluster.UseRedis("cache:7000");
            var service = Start(cluster, $"cache:7000,password=any,protocol={protocol}");

            cluster.RunUntil(() => service.Output.Contains("end"));

            string[] expected =
            [
                firstLine, "keys: fixed multi plain script sliding", "keys: sliding", "published to 1: goal",
                "claimed: wash", "waited 3 s in vain: True", "locks are free: False False",
                "locks are free: True True", "end",
            ];
            Assert.Equal(expected, service.Output);
        }

        public void Administer(SimulatedCluster cluster)
        {
            cluster.UseRedis();
            Start(cluster, "localhost,allowAdmin=true");
            cluster.RunFor(TimeSpan.FromSeconds(10));
        }

        public static void UseHandles(SimulatedCluster cluster)
        {
            var (redis, other) = (cluster.UseRedis("cache"), cluster.UseRedis("sessions"));
            redis.Run("SET", "name", "Zoë", "EX", "5");
            redis.Run("HSET", "hash", "a", "1");

            Assert.Equal(["Zoë", null], redis.Query("MGET", "name", "none"));
            Assert.Equal(["a", "1"], redis.Query("HGETALL", "hash"));
            Assert.Null(other.Run("GET", "name"));
            cluster.RunFor(TimeSpan.FromSeconds(6));
            Assert.Null(redis.Run("GET", "name"));
            Assert.Contains("WRONGTYPE", Problem<InvalidOperationException>("GET", "hash"));
            Assert.Contains("Call Query", Problem<InvalidOperationException>("HKEYS", "hash"));
            Assert.StartsWith("The test used SAVE of Redis", Problem<NotSupportedException>("SAVE"));

            string Problem<T>(params string[] command)
                where T : Exception => Assert.Throws<T>(() => redis.Run(command)).Message;
        }

        /// <summary>The program's own build folder has its version of the client.</summary>
        private SimulatedService Start(SimulatedCluster cluster, string connection)
        {
            var tests = new DirectoryInfo(AppContext.BaseDirectory);
            var path = Path.Combine(tests.Parent!.Parent!.FullName, program, tests.Name, $"{program}.dll");
            return cluster.RunProgram("habits", new ProgramOptions(path, connection));
        }
    }
}
