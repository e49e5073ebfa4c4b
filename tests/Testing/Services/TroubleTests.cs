using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Testing.Services;

/// <summary>A test causes the troubles that the search never draws.</summary>
public sealed class TroubleTests
{
    private readonly List<string> _seen = [];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_malformed_record_makes_Consume_throw_once(bool hasSchema) => OneRun.Passes(cluster =>
    {
        if (hasSchema)
        {
            cluster.RegisterSchema("in-value", "\"string\"");
        }
        Read(cluster);
        cluster.Produce<byte[]>("in", [[0xFF], [0, 0, 0, 7]]);
        cluster.RunUntilQuiet();

        Assert.Equal(["Local_ValueDeserialization", "7"], _seen);
    });

    [Fact]
    public void A_consumer_is_told_of_a_deleted_topic_and_reads_the_new_one() => OneRun.Passes(cluster =>
    {
        Read(cluster);
        cluster.Produce("in", [1, 2]);
        cluster.RunUntilQuiet();
        cluster.DeleteTopic("in");
        cluster.RunUntilQuiet();
        cluster.Produce("in", [3, 4, 5]);
        cluster.RunUntilQuiet();

        Assert.Equal(["1", "2", "UnknownTopicOrPart", "3", "4", "5"], _seen);
    });

    [Theory]
    [InlineData(AutoOffsetReset.Earliest, "1 4")]
    [InlineData(AutoOffsetReset.Latest, "1")]
    [InlineData(AutoOffsetReset.Error, "1 Local_AutoOffsetReset")]
    public void Records_expire_above_the_committed_offset(AutoOffsetReset reset, string seen) =>
        OneRun.Passes(cluster =>
        {
            var config = BuggyServices.Reading();
            var reader = Read(cluster, config);
            cluster.Produce("in", [1]);
            cluster.RunUntilQuiet();
            reader.Kill();
            cluster.Produce("in", [2, 3]);
            cluster.ExpireRecords("in");
            cluster.Produce("in", [4]);
            cluster.RunUntilQuiet();
            config.AutoOffsetReset = reset;
            reader.Start();
            cluster.RunFor(TimeSpan.FromSeconds(20));

            Assert.Equal(seen, string.Join(' ', _seen));
        });

    [Fact]
    public void Topics_and_records_are_removed_despite_faults() =>
        LambdaSearch.Passes(new() { MaxTest = 10, Faults = ClusterFaults.Brokers }, static cluster =>
        {
            cluster.Produce("a", [1, 2]);
            cluster.Produce("b", [3, 4]);
            cluster.ExpireRecords("a");
            cluster.DeleteTopic("b");
            cluster.Produce("b", [5]);
            cluster.RunUntilQuiet();

            Assert.Equal([5], cluster.ReadAll<Null, int>("a").Concat(cluster.ReadAll<Null, int>("b")));
        });

    [Fact]
    public void The_records_of_a_missing_topic_cannot_expire() => Assert.Contains(
        "The topic none does not exist", OneRun.Fails(static cluster => cluster.ExpireRecords("none")));

    [Fact]
    public void A_short_queue_is_full_until_its_records_are_reported() => OneRun.Passes(cluster =>
    {
        cluster.LimitProducerQueues(2);
        cluster.Run("writer", host =>
        {
            using var producer = host.Producer<Null, int>([]);
            foreach (var value in Enumerable.Range(1, 4))
            {
                if (Record.Exception(() => producer.Produce("out", new() { Value = value })) is { } error)
                {
                    _seen.Add($"{((KafkaException)error).Error.Code}");
                    producer.Flush();
                }
            }
            producer.Flush();
        });
        cluster.Produce("in", Enumerable.Range(1, 50));
        cluster.RunUntilQuiet();

        Assert.Equal(["Local_QueueFull"], _seen);
        Assert.Equal([1, 2, 4], cluster.ReadAll<Null, int>("out"));
    });

    [Fact]
    public void An_expired_password_stops_a_client_until_it_has_a_new_one() => OneRun.Passes(cluster =>
    {
        var config = new ProducerConfig
        {
            SecurityProtocol = SecurityProtocol.SaslSsl, SaslPassword = "old", MessageTimeoutMs = 5_000,
        };
        cluster.Run("writer", async host =>
        {
            using var producer = host.ProducerBuilder<Null, int>(config)
                .SetErrorHandler((_, error) => _seen.Add($"{error.Code}"))
                .Build();
            await producer.ProduceAsync("out", new() { Value = 1 });
            host.Sleep(TimeSpan.FromSeconds(20));
            var late = await Record.ExceptionAsync(() => producer.ProduceAsync("out", new() { Value = 2 }));
            _seen.Add($"{((KafkaException)late).Error.Code}");
            producer.SetSaslCredentials("writer", "new");
            await producer.ProduceAsync("out", new() { Value = 3 });
        });
        cluster.RunFor(TimeSpan.FromSeconds(10));
        cluster.ExpireCredential("old");
        cluster.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(["Local_Authentication", "Local_AllBrokersDown", "Local_MsgTimedOut"], _seen);
        Assert.Equal([1, 3], cluster.ReadAll<Null, int>("out"));
    });

    private SimulatedService Read(SimulatedCluster cluster, ConsumerConfig? config = null) =>
        cluster.Run("reader", host =>
        {
            using var consumer = host.Consumer<Ignore, int>(config ?? BuggyServices.Reading());
            consumer.Subscribe("in");
            while (true)
            {
                try
                {
                    var record = consumer.Consume();
                    _seen.Add($"{record.Message.Value}");
                    consumer.Commit(record);
                }
                catch (ConsumeException error)
                {
                    _seen.Add($"{error.Error.Code}");
                }
            }
        });
}
