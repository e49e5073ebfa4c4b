using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using MongoDB.Bson;
using MongoDB.Driver;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Each fault at a call to MongoDB shows to the driver as the real event does.</summary>
public sealed class MongoFaultTests
{
    private const string AtWrite = "101,before,server-commit,update%20plain,1";
    private const string AtUpdate = "101,before,server-command,update%20joint,1";
    private const string AtCommit = "101,before,server-commit,update%20joint,1";
    private const string Transient = "TransientTransactionError";

    /// <summary>The numbers count the effects of the plain write and of the transaction.</summary>
    [TheoryWith(Need.Mongo)]
    [InlineData($"fail,{AtWrite},0", "OutOfDiskSpace, ok, 0 1")]
    [InlineData($"fail,{AtWrite},0,0,throttled", "ok, ok, 1 1")]
    [InlineData($"fail,{AtWrite},0,1,refused", "broken RetryableWriteError, ok, 0 1")]
    [InlineData($"fail,{AtUpdate},0", $"ok, WriteConflict {Transient}, 1 0")]
    [InlineData($"fail,{AtUpdate},0,0,refused", $"ok, broken {Transient}, 1 0")]
    [InlineData($"fail,{AtCommit},0", $"ok, NoSuchTransaction {Transient}, 1 0")]
    [InlineData($"fail,{AtCommit},0,0,throttled", "ok, ok, 1 1")]
    [InlineData($"drop-connections,{AtCommit},0", "ok, ok, 1 1")]
    [InlineData($"restart,{AtCommit},5000", $"ok, NoSuchTransaction {Transient}, 1 0")]
    [InlineData($"slow,{AtCommit},100000", $"ok, NoSuchTransaction {Transient}, 1 0")]
    [InlineData($"kill,{AtCommit},1000", $"ok, ok, WriteConflict {Transient}, 2 0")]
    public void The_driver_sees_the_fault(string fault, string expected) =>
        Assert.Equal(expected, Replay(fault, seed: 1));

    [TheoryWith(Need.Mongo)]
    [InlineData(AtWrite, "broken RetryableWriteError, ok, 1 1")]
    [InlineData(AtCommit, "ok, broken RetryableWriteError UnknownTransactionCommitResult, 1 1")]
    public void A_write_without_a_response_takes_effect_once(string call, string withoutAnyResponse)
    {
        var seen = Enumerable.Range(1, 6).Select(seed => Replay($"lose-response,{call},0", seed));

        Assert.Equal([withoutAnyResponse, "ok, ok, 1 1"], seen.Distinct().Order(StringComparer.Ordinal));
    }

    [FactWith(Need.Mongo)]
    public void A_service_may_end_when_its_transaction_has_expired_in_a_freeze() => Assert.Equal(
        $"ok, NoSuchTransaction {Transient}, ok, ok, 2 1",
        Replay($"freeze,{AtCommit},100000", seed: 1, throws: true));

    private static string Replay(string fault, int seed, bool throws = false)
    {
        List<string> seen = [];
        var scenario = new ClusterScenario(typeof(Shop), nameof(Shop.Test))
        {
            ConstructorArguments = [seen, throws],
        };
        var run = Trial.Of(scenario, ScenarioCase.Parse($"{seed}:1:t::5:l:d8000:{fault}")).Run;
        Assert.True(run.World.Violation is null, $"{run.World.Violation}\n{run.Error}");
        Assert.Empty(run.Aimed.Missed);
        Assert.Equal(
            fault.StartsWith("lose-response", StringComparison.Ordinal),
            run.Journal.Entries.Any(static one => one.Text.Contains("no response, but it took effect")));
        return string.Join(", ", seen);
    }

    private sealed class Shop(List<string> seen, bool throws)
    {
        private const string Increment = "{ $inc: { n: 1 } }";

        public void Test(SimulatedCluster cluster)
        {
            var database = cluster.UseMongo("mongo/shop");
            string[] names = ["plain", "joint"];
            Array.ForEach(names, name => database.Insert(name, ["{ n: 0 }"]));
            cluster.Run("shop", Work);
            cluster.RunUntilQuiet();
            seen.Add(string.Join(' ', names.SelectMany(name => database.Values<int>(name, "n"))));
        }

        private async Task Work(ServiceHost host)
        {
            var settings = MongoClientSettings.FromConnectionString("mongodb://mongo");
            settings.ServerApi = new ServerApi(ServerApiVersion.V1);
            using var client = new MongoClient(settings);
            using var session = await client.StartSessionAsync();
            var database = client.GetDatabase("shop");
            await Try(() => database.GetCollection<BsonDocument>("plain").UpdateOneAsync("{}", Increment));
            await Try(async () =>
            {
                session.StartTransaction();
                await database.GetCollection<BsonDocument>("joint").UpdateOneAsync(session, "{}", Increment);
                await session.CommitTransactionAsync();
            });
            await Task.Delay(Timeout.Infinite, host.Stopping);
        }

        private async Task Try(Func<Task> step)
        {
            try
            {
                await step();
                seen.Add("ok");
            }
            catch (MongoException error)
            {
                var name = error is MongoWriteException { WriteError.Code: var code }
                    ? $"{(MongoCode)code}"
                    : (error as MongoCommandException)?.CodeName ?? "broken";
                seen.Add(string.Join(' ', error.ErrorLabels.Prepend(name)));
                if (throws)
                {
                    throw;
                }
            }
        }
    }
}
