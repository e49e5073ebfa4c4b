using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using MongoDB.Bson;
using MongoDB.Driver;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>A write to MongoDB outside a transaction can succeed in part, as on a real server.</summary>
public sealed class PartialWriteTests
{
    private const string Insert = "fail,101,before,server-commit,insert%20into%20items,1,0";
    private const string Update = "fail,101,before,server-commit,update%20items,1,0";
    private const int SeedsMax = 40;

    /// <summary>Each outcome has what the driver has reported, and the stored numbers.</summary>
    [TheoryWith(Need.Mongo)]
    [InlineData(Insert, "ordered", "error at 1: 0")]
    [InlineData(Insert, "unordered", "error at 1 2: 0")]
    [InlineData(Insert, "impatient", "WriteConcernFailed: 0 1 2")]
    [InlineData($"{Insert},0,throttled", "unretried", "InterruptedDueToReplStateChange: 0 1")]
    [InlineData($"{Insert},0,throttled", "unretried", "PrimarySteppedDown: 0 1 2")]
    [InlineData(Update, "many", "error at 0: 1 0")]
    public void Some_seed_gives_the_outcome(string fault, string way, string outcome) =>
        Assert.Contains(outcome, Enumerable.Range(1, SeedsMax).Select(seed => Replay(fault, way, seed)));

    [FactWith(Need.Mongo)]
    public void The_retry_of_an_interrupted_batch_repeats_no_statement() => Assert.All(
        Enumerable.Range(1, 6),
        static seed => Assert.Equal("ok: 1 1", Replay($"{Update},0,throttled", "each", seed)));

    [TheoryWith(Need.Mongo)]
    [InlineData("upserts", "ok: 1 1")]
    [InlineData("unique", "ok: 2")]
    public void A_held_upsert_inserts_again_unless_an_index_is_unique(string way, string outcome) =>
        Assert.Equal(outcome, Replay("hold,101,before,server-commit,update%20items,1,25000", way, seed: 1));

    private static string Replay(string fault, string way, int seed)
    {
        List<string> seen = [];
        var scenario = new ClusterScenario(typeof(Shop), nameof(Shop.Test))
        {
            ConstructorArguments = [way, seen],
        };
        var run = Trial.Of(scenario, ScenarioCase.Parse($"{seed}:1:t::5:l:d8000:{fault}")).Run;
        Assert.True(run.World.Violation is null, $"{run.World.Violation}\n{run.Error}");
        Assert.Empty(run.Aimed.Missed);
        return string.Join(": ", seen);
    }

    private sealed class Shop(string way, List<string> seen)
    {
        private const string Increment = "{ $inc: { n: 1 } }";

        public void Test(SimulatedCluster cluster)
        {
            var database = cluster.UseMongo("mongo/shop");
            if (way is "many" or "each")
            {
                database.Insert("items", ["{ _id: 0, n: 0 }", "{ _id: 1, n: 0 }"]);
            }
            if (way == "unique")
            {
                database.Execute(
                    "{ createIndexes: 'items', indexes: [{ key: { k: 1 }, name: 'k', unique: true }] }");
            }
            cluster.Run("shop", Work);
            cluster.RunUntil(() => seen.Count > 0);
            seen.Add(string.Join(' ', database.Values<int>("items", "n")));
        }

        private static string Describe(MongoException error) => error switch
        {
            MongoBulkWriteException { WriteConcernError: { } concern } => concern.CodeName,
            MongoBulkWriteException bulk =>
                $"error at {string.Join(' ', bulk.WriteErrors.Select(static one => one.Index))}",
            MongoWriteException { InnerException: MongoException inner } => Describe(inner),
            _ => (error as MongoCommandException)?.CodeName ?? error.GetType().Name,
        };

        private async Task Work(ServiceHost host)
        {
            var options = way switch
            {
                "impatient" => "w=majority&wtimeoutMS=100",
                "unretried" => "retryWrites=false",
                _ => "retryWrites=true",
            };
            using var client = new MongoClient($"mongodb://mongo/?{options}");
            try
            {
                await Write(client.GetDatabase("shop").GetCollection<BsonDocument>("items"));
                seen.Add("ok");
            }
            catch (MongoException error)
            {
                seen.Add(Describe(error));
            }
        }

        private Task Write(IMongoCollection<BsonDocument> items) => way switch
        {
            "many" => items.UpdateManyAsync("{}", Increment),
            "each" => items.BulkWriteAsync(Enumerable.Range(0, 2).Select(
                static id => new UpdateOneModel<BsonDocument>(new BsonDocument("_id", id), Increment))),
            "upserts" or "unique" => Task.WhenAll(Upsert(items, 0), Upsert(items, afterSeconds: 1)),
            _ => items.InsertManyAsync(
                Enumerable.Range(0, 3).Select(static n => new BsonDocument("n", n)),
                new() { IsOrdered = way != "unordered" }),
        };

        private static async Task Upsert(IMongoCollection<BsonDocument> items, int afterSeconds)
        {
            await Task.Delay(TimeSpan.FromSeconds(afterSeconds));
            await items.UpdateOneAsync("{ k: 1 }", Increment, new() { IsUpsert = true });
        }
    }
}
