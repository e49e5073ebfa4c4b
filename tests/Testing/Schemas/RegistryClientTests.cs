using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.Kafka.SyncOverAsync;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Testbed.Testing;
using Testbed.Testing.Simulation;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Testing;

/// <summary>Confluent's client and serializers, with the registry of both kinds of test cluster.</summary>
public sealed class RegistryClientTests
{
    [Fact]
    public async Task The_address_of_real_brokers_outlives_one_of_them()
    {
        await using var kafka = await TestCluster.Start(brokers: 3);
        using var writer = ClientOf(kafka.SchemaRegistryUrl);
        using var reader = ClientOf(kafka.SchemaRegistryUrl);
        var id = await writer.RegisterSchemaAsync("a/b", new Schema("\"int\"", SchemaType.Avro));

        kafka.Kill(1);
        await kafka.LeaderOf("_schemas");

        Assert.Equal("\"int\"", (await reader.GetSchemaAsync(id)).SchemaString);
        Assert.Equal(["a/b"], await reader.GetAllSubjectsAsync());
    }

    [LongFact]
    public void The_search_finds_a_consumer_that_skips_records_during_an_outage()
    {
        var scenario = new ClusterScenario(GetType(), nameof(Skipping))
        {
            Settings = new() { MaxTest = 30, Brokers = 1 },
        };

        var failure = Assert.Throws<ClusterPropertyException>(scenario.Check);

        Assert.Contains("the schema registry went down", failure.Message);
    }

    [Fact]
    public void The_test_reads_records_of_the_JSON_serializer() =>
        CalmRun.Passes<RegistryClientTests>(nameof(WritesJson));

    [Fact]
    public void The_test_reads_records_whose_guid_is_in_a_header() =>
        CalmRun.Passes<RegistryClientTests>(nameof(WritesHeaders));

    [Fact]
    public void The_test_registers_references_with_the_client() =>
        CalmRun.Passes<RegistryClientTests>(nameof(UsesReferences));

    internal void Skipping(SimulatedCluster cluster, Distinct<int> ids)
    {
        HashSet<long> seen = [];
        cluster.Run("reader", host =>
        {
            using var registry = ClientOf(cluster.SchemaRegistryUrl);
            var config = new ConsumerConfig
            {
                GroupId = "reader", AutoOffsetReset = AutoOffsetReset.Earliest, EnableAutoCommit = false,
            };
            using var consumer = host.ConsumerBuilder<Ignore, GenericRecord>(config)
                .SetValueDeserializer(new AvroDeserializer<GenericRecord>(registry).AsSyncOverAsync())
                .Build();
            consumer.Subscribe("parcels");
            while (true)
            {
                try
                {
                    seen.Add((long)consumer.Consume().Message.Value["parcel_id"]);
                }
                catch (ConsumeException error)
                {
                    host.Log(error.Message);
                }
            }
        });
        cluster.RegisterSchema("parcels-value", SchemaRecordTests.Avro);
        cluster.Produce("parcels", ids.Select(id => new { ParcelId = id, Size = "SMALL" }));
        cluster.RunUntilQuiet();

        Assert.Equal(ids.Count, seen.Count);
    }

    internal void WritesJson(SimulatedCluster cluster)
    {
        cluster.Call(async host =>
        {
            using var registry = ClientOf(cluster.SchemaRegistryUrl);
            using var producer = host.ProducerBuilder<Null, Note>([])
                .SetValueSerializer(new JsonSerializer<Note>(registry))
                .Build();
            return await producer.ProduceAsync("notes", new() { Value = new Note("hello") });
        });

        Assert.Equal([new Note("hello")], cluster.ReadAll<Null, Note>("notes"));
    }

    internal void WritesHeaders(SimulatedCluster cluster)
    {
        cluster.Call(async host =>
        {
            var config = new AvroSerializerConfig { SchemaIdStrategy = SchemaIdSerializerStrategy.Header };
            using var registry = ClientOf(cluster.SchemaRegistryUrl);
            using var producer = host.ProducerBuilder<Null, string>([])
                .SetValueSerializer(new AvroSerializer<string>(registry, config))
                .Build();
            return await producer.ProduceAsync("notes", new() { Value = "hello" });
        });

        Assert.Equal(6, cluster.ReadAll<Null, byte[]>("notes")[0].Length);
        Assert.Equal(["hello"], cluster.ReadAll<Null, string>("notes"));
    }

    internal async Task UsesReferences(SimulatedCluster cluster)
    {
        const string Van = """{"type":"record","name":"Van","fields":[{"name":"load","type":"Parcel"}]}""";
        using var registry = ClientOf(cluster.SchemaRegistryUrl);
        using var cloud = ClientOf("https://registry.example.test");
        cluster.RegisterSchema("parcel", SchemaRecordTests.Avro);
        await registry.RegisterSchemaAsync(
            "vans-value", new Schema(Van, [new SchemaReference("Parcel", "parcel", 1)], SchemaType.Avro));

        cluster.Produce("vans", [new { Load = new { ParcelId = 7, Size = "SMALL" } }]);
        cluster.RunUntilQuiet();

        var van = Assert.Single(cluster.ReadAll<Null, GenericRecord>("vans"));
        Assert.Equal(7L, ((GenericRecord)van["load"])["parcel_id"]);
        Assert.Equal(["parcel", "vans-value"], await cloud.GetAllSubjectsAsync());
    }

    private static CachedSchemaRegistryClient ClientOf(string url) =>
        new(new SchemaRegistryConfig { Url = url });

    internal sealed record Note(string Text);
}
