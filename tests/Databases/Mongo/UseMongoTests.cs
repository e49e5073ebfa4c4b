using System;
using System.IO;
using System.Linq;
using System.Threading.Tasks;
using MongoDB.Bson;
using MongoDB.Bson.Serialization.Attributes;
using MongoDB.Driver;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>
/// Unchanged drivers, and the test itself, use MongoDB with virtual time and seeded values.
/// </summary>
public sealed class UseMongoTests
{
    private static readonly string[] Urls =
    [
        "mongodb://mongo",
        "mongodb://127.0.0.1:27018/?directConnection=true&compressors=zlib",
        "mongodb://app:secret@a:1,b:2,c:3/admin?replicaSet=main&readPreference=secondary&w=3&tls=true",
        "mongodb+srv://app:secret@cluster.shop.invalid/?retryWrites=true&w=majority",
    ];

    [TheoryWith(Need.Mongo)]
    [InlineData("DocumentHabits", "driver 3")]
    [InlineData("OldDocumentHabits", "driver 2")]
    public void Each_connection_string_works(string program, string firstLine) =>
        Check(nameof(Runs.Connect), program, firstLine);

    [FactWith(Need.Mongo)]
    public void The_test_reads_and_writes_its_databases() => Assert.Contains(
        "Warning: The test read the collection shop.odrers, which did not exist. MongoDB had shop.notes,",
        Check(nameof(Runs.Query), "", ""));

    [TheoryWith(Need.Mongo)]
    [InlineData(nameof(MongoHabits.ReadsTheClock), "4 are now")]
    [InlineData(nameof(MongoHabits.FiltersByTheClock), "7")]
    [InlineData(nameof(MongoHabits.ReplacesTimeSeries), "12, then 21")]
    [InlineData(nameof(MongoHabits.Expires), "0123, then 123")]
    [InlineData(
        nameof(MongoHabits.WaitsForTransactions),
        "0 s, 1 deleted, NoSuchTransaction TransientTransactionError")]
    [InlineData(nameof(MongoHabits.Resumes), "1 s, 0 s, 12, 23, 123, 23, 0123")]
    [InlineData(nameof(MongoHabits.WatchesTwice), "0122")]
    [InlineData(nameof(MongoHabits.Tails), "2 after 3 s")]
    [InlineData(nameof(MongoHabits.ReadsSnapshot), "1 of 2")]
    [InlineData(nameof(MongoHabits.NamesDatabases), "admin archive config local shop, archive.old")]
    [InlineData(nameof(MongoHabits.SendsLargeBatch), "012")]
    public void A_habit_works_on_a_private_and_a_shared_server(string habit, string expected) => Assert.All(
        [Habit(habit, isShared: false), Habit(habit, isShared: true)],
        seen => Assert.True(seen == expected, seen));

    [FactWith(Need.Mongo)]
    public async Task An_unknown_write_concern_fails_as_on_a_plain_server() => Assert.Equal(
        await MongoWorlds.Direct(typeof(MongoHabits), nameof(MongoHabits.MisspellsWriteConcern)),
        Habit(nameof(MongoHabits.MisspellsWriteConcern), isShared: false));

    [FactWith(Need.Mongo)]
    public void A_hundred_concurrent_calls_take_few_turns()
    {
        var run = Worlds.Run(typeof(Runs), nameof(Runs.InsertAtOnce), []);

        Assert.Null(run.World.Violation);
        Assert.InRange(run.Journal.Tally.Turns, 100, 2_000);
    }

    [FactWith(Need.Mongo)]
    public void Two_servers_give_equal_bytes()
    {
        var replies = Habit(nameof(MongoHabits.Draws), isShared: false);

        Assert.Contains("DuplicateKey", Assert.Single(replies.Split('\n'), one => one[0] != '{'));
        Assert.Equal(replies, Habit(nameof(MongoHabits.Draws), isShared: true));
    }

    [TheoryWith(Need.Mongo)]
    [InlineData("{ createUser: 'a' }", "the command createUser")]
    [InlineData("{ find: 'a', filter: { $or: [{ $where: 'true' }] } }", "$where")]
    [InlineData("{ create: 'v', viewOn: 'a', pipeline: [{ $set: { t: '$$NOW' } }] }", "the clock or a "
        + "random")]
    [InlineData("{ aggregate: 1, pipeline: [{ $changeStream: {} }, "
        + "{ $set: { t: '$wallTime' } }] }", "cluster")]
    public void An_uncontrolled_part_is_refused_by_its_name(string command, string part) =>
        Assert.Contains($"used {part}", Habit(nameof(MongoHabits.Runs), isShared: false, command));

    [FactWith(Need.Mongo)]
    public void The_permissions_of_a_shared_server_protect_its_other_data()
    {
        using var client = new MongoClient(MongoWorlds.SharedUrl);
        var foreign = client.GetDatabase("foreign").GetCollection<BsonDocument>("items");
        foreign.InsertOne([]);
        string own;
        using (var real = new RealMongo(MongoLauncher.Rent(MongoWorlds.SharedUrl)))
        {
            real.Open();
            Assert.True(real.Send("foreign", BsonFields.Of("dropDatabase", 1)).IsTrue("ok"));
            real.Send("foreign", BsonFields.Of("create", "items"));
            own = real.Send("foreign", BsonFields.Of("dbStats", 1)).Text("db");
            Assert.Contains(own, client.ListDatabaseNames().ToList());

            var untranslated = real.Link.Send("foreign", BsonFields.Of("dropDatabase", 1));

            Assert.Equal(MongoCode.Unauthorized, MongoReplies.CodeOf(untranslated));
        }
        Assert.Equal(1, foreign.CountDocuments("{}"));
        Assert.DoesNotContain(own, client.ListDatabaseNames().ToList());
        Assert.DoesNotContain(
            own, $"{client.GetDatabase("admin").RunCommand<BsonDocument>("{ usersInfo: 1 }")}");
    }

    [FactWith(Need.Mongo)]
    public void A_shared_server_without_permissions_is_refused()
    {
        using var lease = MongoLauncher.Rent(sharedServer: null);
        using var link = new MongoLink(lease.Address.EndPoint);
        RealMongo.AwaitPrimary(link, lease.Address);
        using var real = new RealMongo(new ServerLease(lease.Address with { IsPrivate = false }));

        Assert.StartsWith("It checks no permissions", Assert.Throws<IOException>(real.Open).Message);
    }

    private static string Habit(string name, bool isShared, params object[] arguments) =>
        MongoWorlds.Simulated(typeof(MongoHabits), name, isShared, arguments);

    private static string Check(string method, params object[] arguments) =>
        new ClusterScenario(typeof(Runs), method)
        {
            ConstructorArguments = arguments,
            Settings = new() { MaxTest = 1, Brokers = 1, Faults = ClusterFaults.None, ShrinkRunsMax = 0 },
        }.Check();

    private sealed record Order(int Id, [property: BsonElement("sum")] decimal Total);

    private sealed class Note
    {
        public ObjectId Id { get; set; }
    }

    private sealed class Runs(string program, string firstLine)
    {
        public static async Task InsertAtOnce(SimulatedCluster cluster)
        {
            cluster.UseMongo();
            using var client = new MongoClient();
            var items = client.GetDatabase("shop").GetCollection<BsonDocument>("items");
            await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => items.InsertOneAsync([])));
        }

        public static void Query(SimulatedCluster cluster)
        {
            var (shop, any, id) = (cluster.UseMongo("m/shop"), cluster.UseMongo("m"), Guid.NewGuid());
            shop.Insert("orders", Enumerable.Range(1, 200).Select(static id => new Order(id, id / 2m)));
            shop.Insert("users", [$"{{ _id: UUID('{id}'), name: {{ first: 'Zoë' }} }}"]);
            Note[] notes = [new(), new()];
            shop.Insert("notes", notes);
            shop.Execute("{ delete: 'orders', deletes: [{ q: { _id: 1 }, limit: 1 }] }");

            Assert.Equal([new Order(3, 1.5m)], any.Find<Order>("orders", "{ _id: 3 }"));
            Assert.Equal(Enumerable.Range(2, 199), shop.Values<int>("orders", "_id"));
            Assert.Equal(["Zoë"], shop.Values<string>("users", "name.first"));
            Assert.Equal(notes.Select(static one => $"{one.Id}"), shop.Values<string>("notes", "_id"));
            Assert.Equal([id], shop.Values<Guid>("users", "_id"));
            Assert.Equal(200, shop.Aggregate<Order>("orders", "[{ $sort: { sum: -1 } }]")[0].Id);
            Assert.Empty(shop.Find<BsonDocument>("odrers"));
            Assert.EndsWith("have _id, sum.", Problem(() => shop.Values<int>("orders", "Total")));
            Assert.Contains("duplicate key", Problem(() => shop.Insert("orders", ["{ _id: 2 }"])));
            Assert.Contains("must name the database", Problem(() => any.Insert("new", ["{}"])));
            Assert.Contains("is no document", Problem(() => shop.Find<Order>("orders", "id = 3")));
            Assert.Contains("TESTBED_MONGO", Problem(() => cluster.UseMongo("mongodb://m:27017")));
            shop.Insert("visits", ["{ _id: 1 }"]);
            Assert.Equal([1], any.Values<int>("visits", "_id"));
            cluster.UseMongo("m/old").Execute("{ create: 'orders' }");
            Assert.StartsWith("There are old.orders, shop.orders.", Problem(() => any.Find<Order>("orders")));

            static string Problem(Action call) => Assert.ThrowsAny<Exception>(call).Message;
        }

        /// <summary>The program's own build folder has its version of the driver.</summary>
        public void Connect(SimulatedCluster cluster)
        {
            cluster.UseMongo();
            var tests = new DirectoryInfo(AppContext.BaseDirectory);
            var path = Path.Combine(tests.Parent!.Parent!.FullName, program, tests.Name, $"{program}.dll");
            var service = cluster.RunProgram("habits", new ProgramOptions(path, Urls));

            cluster.RunUntil(() => service.Output.Contains("end"));

            Assert.Equal([firstLine, .. Urls.Select(_ => "149 149 Delete Delete"), "end"], service.Output);
        }
    }
}
