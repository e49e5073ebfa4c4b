using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Confluent.Kafka;
using Npgsql;
using Testbed.Testing.Simulation;
using Testbed.Testing.Simulation.Runs;
using Testbed.Testing.Simulation.Scenarios;
using Testbed.Testing.Simulation.Search;
using Testbed.Testing.Simulation.Servers;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>The connector follows the commits of programs, and meets faults as the real one does.</summary>
public sealed class ConnectorRunTests
{
    private const string Table = "create table t (id int primary key)";
    private const string Topic = "p.public.t";

    [TheoryWith(Need.Postgres)]
    [InlineData($"kill,101,after,produce,{Topic},2,1000", "", "1 2 1 2 3", "to publish 2 changes again")]
    [InlineData($"kill,101,after,produce,{Topic},3,1000", "", "1 2 3 3", "to publish 1 change again")]
    [InlineData($"deploy,101,before,produce,{Topic},2,30000", "", "1 2 3", "got SIGTERM")]
    [InlineData($"deploy,101,before,produce,{Topic},2,30000", "snapshot.mode=always", "1 2 1 2 3", "SIGTERM")]
    [InlineData($"freeze,101,before,produce,{Topic},2,40000", "", "1 2 3", "had a lag of 40")]
    [InlineData("restart,102,after,server-commit,insert%20into%20t,2,2000", "", "1 1 2 3", "1 change again")]
    [InlineData($"clock-ahead,101,after,produce,{Topic},9,1", "poll.interval.ms=200000",
        "1 2 3", "sent {\"bef")]
    public void A_fault_repeats_or_delays_records(
        string fault, string settings, string expected, string words)
    {
        List<string> seen = [];
        var scenario = new ClusterScenario(typeof(Writer), nameof(Writer.Test))
        {
            ConstructorArguments = [settings, seen],
        };

        var run = Trial.Of(scenario, ScenarioCase.Parse($"1:2:t::5:l:d80000:{fault}")).Run;

        Assert.Null(run.World.Violation);
        Assert.Equal(expected, string.Join(' ', seen));
        Assert.Contains(words, string.Join('\n', ScenarioStory.Of(run).Lines));
    }

    [FactWith(Need.Postgres)]
    public void The_story_follows_a_value_from_its_captured_record()
    {
        var run = Worlds.Run(GetType(), nameof(RepeatFirstOrder), []);

        Assert.Contains("was repeated", $"{run.World.Violation}");
        var place = Assert.Single(run.Journal.Followed);
        Assert.StartsWith(Topic, place);
        Assert.Collection(
            ScenarioStory.Of(run).Lines.Where(one => one.Cause?.Place == place).Take(3),
            read => Assert.Contains(place, read.Text),
            static first => Assert.Matches(@"order-1\b", first.Text),
            static second => Assert.Matches(@"order-1\b", second.Text));
    }

    [TheoryWith(Need.Postgres)]
    [InlineData(nameof(Interleave), false)]
    [InlineData(nameof(Interleave), true)]
    [InlineData(nameof(Recreate), false)]
    [InlineData(nameof(KeepWritingUnpublishedRows), false)]
    [InlineData(nameof(CaptureTwice), true)]
    public void The_run_passes_and_leaves_no_slot(string test, bool isShared)
    {
        using var lease = isShared ? Worlds.SharedServers.Rent() : null;

        var run = Worlds.Run(GetType(), test, [], sharedServer: Worlds.AddressOf(lease));

        Assert.True(run.World.Violation is null, $"{run.World.Violation}\n{run.Error}");
        using var admin = lease is null ? null : new PostgresLink(lease.Address);
        Assert.Empty(admin?.Query("table pg_replication_slots") ?? []);
    }

    [TheoryWith(Need.Postgres)]
    [InlineData(nameof(UseAnotherDatabase), "the database other, but the test has only shop")]
    [InlineData(nameof(CaptureLate), "A transaction is open on the server")]
    public void A_mistake_of_the_test_is_named(string test, string expected) =>
        Assert.Contains(expected, $"{Worlds.Run(GetType(), test, []).World.Violation}");

    [FactWith(Need.Postgres)]
    public void Only_the_connector_may_use_slots_on_a_shared_server()
    {
        const string Sql = "select pg_create_logical_replication_slot('own', 'test_decoding', true)";
        using var lease = Worlds.SharedServers.Rent();

        Assert.Contains("42501", Assert.Single(Captured.Of("", Table, Sql, Worlds.AddressOf(lease))));
    }

    [FactWith(Need.Postgres)]
    public void A_shared_server_without_logical_decoding_is_refused()
    {
        using var server = PostgresLauncher.Start(
            PostgresLauncher.Find(PostgresLauncher.Folders()), Path.GetTempPath(), "wal_level=replica");
        using var lease = new ServerLease(server.Address);

        var lines = Captured.Of("", Table, "", Worlds.AddressOf(lease));

        Assert.Contains("Start the server with \"-c wal_level=logical\"", Assert.Single(lines));
    }

    /// <summary>The later orders could fill the story, and some begin with the name of the first.</summary>
    private static void RepeatFirstOrder(SimulatedCluster cluster)
    {
        var database = cluster.UsePostgres(schemaSql: "create table t (id text primary key)");
        cluster.CreateTopic(Topic, partitions: 1);
        cluster.CreateTopic("out");
        database.CaptureChanges(Captured.Connector(""));
        database.Execute("insert into t select 'order-' || generate_series(1, 15)");
        cluster.Run("copier", static async _ =>
        {
            var reading = new ConsumerConfig
            {
                BootstrapServers = "kafka:9092", GroupId = "g", AutoOffsetReset = AutoOffsetReset.Earliest,
            };
            var writing = new ProducerConfig { BootstrapServers = reading.BootstrapServers };
            using var consumer = new ConsumerBuilder<Ignore, string>(reading).Build();
            using var producer = new ProducerBuilder<Null, string>(writing).Build();
            consumer.Subscribe(Topic);
            while (true)
            {
                var id = Ids([JsonNode.Parse(consumer.Consume().Message.Value)!["payload"]!]);
                foreach (var copy in Enumerable.Repeat(id, id == "order-1" ? 2 : 1))
                {
                    await producer.ProduceAsync("out", new() { Value = copy });
                }
            }
        });
        cluster.RunUntilQuiet();

        cluster.AssertExactlyOnce(
            database.Query<string>("table t"), cluster.ReadAll<Null, string>("out"), static id => id);
    }

    private static async Task Interleave(SimulatedCluster cluster)
    {
        cluster.UsePostgres(schemaSql: Table).CaptureChanges(Captured.Connector(""));
        await using var slow = await Open("shop", "begin; insert into t values (1)");
        await using var fast = await Open("shop", "insert into t values (2)");
        await Sessions.Run(slow, "insert into t values (3); commit");

        var changes = Changes(cluster);

        Assert.Equal("2 1 3", Ids(changes));
        Assert.Equal("1 2 3", Ids(changes.OrderBy(static one => (long)one["source"]!["lsn"]!)));
        Assert.Equal("1 3 2", Ids(changes.OrderBy(static one => (long)one["source"]!["txId"]!)));
    }

    private static async Task Recreate(SimulatedCluster cluster)
    {
        cluster.UsePostgres().CaptureChanges(Captured.Connector(""));
        await using var admin = await Open("postgres", "drop database shop");
        Assert.Equal("#0", await Sessions.Run(admin, "create database shop"));
        await using var one = await Open("shop", $"{Table}; insert into t values (1)");

        Assert.Equal("1", Ids(Changes(cluster)));
    }

    private static void CaptureTwice(SimulatedCluster cluster)
    {
        var database = cluster.UsePostgres(schemaSql: Table);
        database.Execute("insert into t values (1), (2)");
        database.CaptureChanges(Captured.Connector("name=first slot.name=first topic.prefix=q"));
        database.Execute("insert into t values (3)");
        database.CaptureChanges(Captured.Connector("name=second"));
        database.Execute("insert into t values (4)");

        Assert.Equal(["first", "last", "false", "false"], Marks("q.public.t"));
        Assert.Equal(["first", "true", "last", "false"], Marks(Topic));

        List<string> Marks(string topic) =>
            Changes(cluster, topic).ConvertAll(static one => $"{one["source"]!["snapshot"]}");
    }

    private static void KeepWritingUnpublishedRows(SimulatedCluster cluster)
    {
        var schema = $"{Table}; create table beats (); create publication dbz_publication for table t";
        var database = cluster.UsePostgres(schemaSql: schema);
        database.CaptureChanges(Captured.Connector("plugin.name=pgoutput poll.interval.ms=4000"));
        database.Execute("insert into t values (1)");
        cluster.Run("shop", static async _ =>
        {
            await using var one = await Open("shop", "select 1");
            while (true)
            {
                await Sessions.Run(one, "insert into beats default values");
                await Task.Delay(TimeSpan.FromSeconds(3));
            }
        });

        Assert.Equal("1", Ids(Changes(cluster)));
    }

    private static async Task UseAnotherDatabase(SimulatedCluster cluster)
    {
        cluster.UsePostgres().CaptureChanges(Captured.Connector(""));
        await using var one = await Open("other", Table);
    }

    private static async Task CaptureLate(SimulatedCluster cluster)
    {
        var database = cluster.UsePostgres();
        await using var one = await Open("shop", $"begin; {Table}");
        database.CaptureChanges(Captured.Connector(""));
    }

    private static async Task<NpgsqlConnection> Open(string database, string sql)
    {
        var connection = new NpgsqlConnection($"Host=db;Username=app;Database={database};Pooling=false");
        await connection.OpenAsync();
        await Sessions.Run(connection, sql);
        return connection;
    }

    private static List<JsonNode> Changes(SimulatedCluster cluster, string topic = Topic)
    {
        cluster.RunUntilQuiet();
        var values = cluster.ReadAll<Ignore, string>(topic);
        return [.. values.Select(static one => JsonNode.Parse(one)!["payload"]!)];
    }

    private static string Ids(IEnumerable<JsonNode> changes) =>
        string.Join(' ', changes.Select(static one => one["after"]!["id"]));

    /// <summary>Inserts two rows before the worker first saves its offset, and one after that.</summary>
    private sealed class Writer(string settings, List<string> seen)
    {
        public void Test(SimulatedCluster cluster)
        {
            cluster.UsePostgres(schemaSql: Table).CaptureChanges(Captured.Connector(settings));
            cluster.Run("shop", static async _ =>
            {
                foreach (var (id, pauseSeconds) in new[] { (1, 5), (2, 65), (3, 3_600) })
                {
                    await (await Open("shop", $"insert into t values ({id})")).DisposeAsync();
                    await Task.Delay(TimeSpan.FromSeconds(pauseSeconds));
                }
            });
            seen.Add(Ids(Changes(cluster)));
        }
    }
}
