using System;
using System.Net.Http;
using System.Threading.Tasks;
using Confluent.Kafka;
using Npgsql;
using StackExchange.Redis;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A job that ends after its client's timeout starts again. A finished job does not.</summary>
public sealed class GivingUpTests
{
    private const string AtUpdate = "101,before,server-commit,update%20t,1";
    private const string AtStart = "101,before,fake,start,1";

    [TheoryWith(Need.Postgres | Need.Redis)]
    [InlineData("postgres", "returns", $"slow,{AtUpdate},40000", true)]
    [InlineData("postgres", "returns", $"slow,{AtUpdate},20000", false)]
    [InlineData("postgres", "retries", $"slow,{AtUpdate},40000", false)]
    [InlineData("postgres", "returns", $"cut-off,{AtStart},40000", true)]
    [InlineData("postgres", "throws", $"cut-off,{AtStart},40000", true)]
    [InlineData("postgres", "retries", $"cut-off,{AtStart},40000", false)]
    [InlineData("redis", "returns", $"cut-off,{AtStart},40000", true)]
    [InlineData("redis", "throws", $"cut-off,{AtStart},40000", true)]
    [InlineData("redis", "retries", $"cut-off,{AtStart},40000", false)]
    [InlineData("http", "returns", $"cut-off,{AtStart},40000", true)]
    [InlineData("http", "throws", $"cut-off,{AtStart},40000", true)]
    [InlineData("http", "retries", $"cut-off,{AtStart},40000", false)]
    [InlineData("kafka", "returns", $"cut-off,{AtStart},40000", true)]
    [InlineData("kafka", "retries", $"cut-off,{AtStart},40000", false)]
    public void The_job_is_done_once(string client, string answer, string fault, bool startsAgain)
    {
        var run = Replay(client, answer, fault);

        Assert.Null(run.World.Violation);
        Assert.Single(run.Aimed.Hits);
        Assert.Equal(startsAgain, run.Services[0].StartCount > 1);
    }

    [FactWith(Need.Postgres | Need.Redis)]
    public void A_timeout_without_a_fault_fails_the_test() => Assert.Contains(
        "job threw NpgsqlException",
        $"{Worlds.Run(typeof(Job), nameof(Job.Test), ["sleep", "throws"]).World.Violation?.Promise}");

    private static ScenarioRun Replay(string client, string answer, string fault) => Trial.Of(
        new ClusterScenario(typeof(Job), nameof(Job.Test)) { ConstructorArguments = [client, answer] },
        ScenarioCase.Parse($"1:1:t::5:l:d8000:{fault}")).Run;

    private sealed class Job(string client, string answer)
    {
        private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

        private int _doneCount;

        public void Test(SimulatedCluster cluster)
        {
            cluster.UsePostgres(schemaSql: Sessions.Tables);
            cluster.UseRedis();
            var registry = cluster.SchemaRegistryUrl;
            cluster.Run("job", _ => Work(registry));
            cluster.RunFor(TimeSpan.FromSeconds(100));
            Assert.Equal(1, _doneCount);
        }

        private async Task Work(string registry)
        {
            FakeCall.Run("start", "started", static () => { });
            try
            {
                await Call(registry);
                _doneCount++;
            }
            catch (Exception) when (answer != "throws")
            {
                await (answer == "retries" ? Work(registry) : Task.CompletedTask);
            }
        }

        private async Task Call(string registry)
        {
            if (client == "redis")
            {
                await using var redis = await ConnectionMultiplexer.ConnectAsync("cache");
                await redis.GetDatabase().StringGetAsync("ready");
            }
            else if (client == "http")
            {
                using var http = new HttpClient { BaseAddress = new Uri(registry), Timeout = Patience };
                await http.GetStringAsync("subjects");
            }
            else if (client == "kafka")
            {
                using var admin = new AdminClientBuilder([new("bootstrap.servers", "kafka")]).Build();
                admin.GetMetadata(Patience);
            }
            else
            {
                await using var source = NpgsqlDataSource.Create("Host=db;Username=shop");
                await source.CreateCommand(client == "sleep" ? "select pg_sleep(60)" : Sessions.Bump(1))
                    .ExecuteNonQueryAsync();
            }
        }
    }
}
