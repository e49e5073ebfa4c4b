using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Testing;
using Testbed.Tests.Shared;
using Xunit;
using ApiKey = Testbed.Wire.ApiKey;

namespace Testbed.Tests.Testing.Broker;

/// <summary>The options, rules and reports of a test cluster, as Confluent.Kafka meets them.</summary>
public sealed class ClusterOptionTests
{
    [Theory]
    [InlineData("log.retention.minutes", "60000")]
    [InlineData("log.retention.hours", "3600000")]
    [InlineData("num.partitions", "-1")]
    public async Task A_given_retention_beats_the_hidden_default(string setting, string retentionMs)
    {
        await using var kafka =
            await TestCluster.Start(1, new Dictionary<string, string> { [setting] = "1" });
        await kafka.CreateTopic("t");
        using var admin = new AdminClientBuilder(kafka.ClientConfig).Build();

        var described = await admin.DescribeConfigsAsync([new() { Type = ResourceType.Topic, Name = "t" }]);

        Assert.Equal(retentionMs, described[0].Entries["retention.ms"].Value);
    }

    [Fact]
    public async Task A_client_sees_that_the_broker_has_closed_its_idle_connection()
    {
        var settings = new Dictionary<string, string> { ["connections.max.idle.ms"] = "1000" };
        await using var kafka = await TestCluster.Start(1, settings);
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(kafka.BootstrapServers));

        Assert.Equal(0, await Deadline.Of(client.GetStream().ReadAsync(new byte[1]).AsTask()));
    }

    [Fact]
    public async Task An_error_for_one_partition_spares_the_others_of_its_request()
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t:3"] });
        var commits = kafka.On(ApiKey.OffsetCommit).CountOnly();
        kafka.On(ApiKey.OffsetCommit).ForPartition("t", 1).Answer(ErrorCode.OffsetMetadataTooLarge);
        var config = new ConsumerConfig(kafka.ClientConfig) { GroupId = "g" };
        using var consumer = new ConsumerBuilder<Null, string>(config).Build();
        var partitions = Enumerable.Range(0, 3).Select(static it => new TopicPartition("t", it)).ToList();
        consumer.Committed(partitions, Deadline.Limit);

        Assert.ThrowsAny<KafkaException>(
            () => consumer.Commit(partitions.Select(static it => new TopicPartitionOffset(it, 5))));

        var stored = consumer.Committed(partitions, Deadline.Limit).Select(static it => it.Offset);
        Assert.Equal([5, Offset.Unset, 5], stored);
        Assert.Equal(1, commits.Count);
    }

    [Fact]
    public async Task A_fetch_brings_the_records_of_the_partitions_without_an_error()
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t:2"] });
        var large = new string('x', 100_000);
        await kafka.Produce(
            "t", new() { Value = "held", Partition = 0 }, new NewRecord { Value = large, Partition = 1 });
        var rule = kafka.On(ApiKey.Fetch).ForPartition("t", 0).Answer(ErrorCode.ReplicaNotAvailable);
        var config = new ConsumerConfig(kafka.ClientConfig) { GroupId = "g", FetchErrorBackoffMs = 0 };
        using var consumer = new ConsumerBuilder<Null, string>(config).Build();
        consumer.Assign([new TopicPartitionOffset("t", 0, 0), new TopicPartitionOffset("t", 1, 0)]);

        Assert.Equal(large, consumer.Consume(Deadline.Limit).Message.Value);
        await Deadline.Until(() => Task.FromResult(rule.Count), static count => count > 0);
        rule.Remove();
        Assert.Equal("held", consumer.Consume(Deadline.Limit).Message.Value);
    }

    [Theory]
    [InlineData("sasl.password", "wrong", "SASL_AUTHENTICATION_FAILED")]
    [InlineData("security.protocol", "SSL", "it has not logged in with SASL")]
    [InlineData("security.protocol", "SASL_PLAINTEXT", "has failed the TLS handshake")]
    public async Task The_report_says_why_a_client_cannot_connect(string setting, string value, string reason)
    {
        await using var kafka =
            await TestCluster.Start(new TestClusterOptions { Sasl = TestSasl.ScramSha256, Tls = true });
        var config = kafka.ClientConfig;
        config[setting] = value;
        using var producer = Quiet(config);

        producer.Produce("t", new() { Value = "a" });

        await Deadline.Until(kafka.Report, report => report.Contains(reason));
        await Assert.ThrowsAsync<TestClusterException>(() => kafka.Read("t"));
    }

    [Fact]
    public async Task A_client_of_a_container_stays_on_its_address_and_meets_the_authorizer()
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions
        {
            Topics = ["t"],
            ContainerHost = "localhost",
            Sasl = TestSasl.Plain,
            Users = new Dictionary<string, string> { ["ada"] = "a", ["bo"] = "b" },
            Settings = new Dictionary<string, string>
            {
                ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                ["super.users"] = "User:ada",
            },
        });
        var config = kafka.ClientConfig;
        config["bootstrap.servers"] = kafka.ContainerBootstrapServers!;
        using var ada = Quiet(config);
        (config["sasl.username"], config["sasl.password"]) = ("bo", "b");
        using var bo = Quiet(config);
        using var admin = new DependentAdminClientBuilder(ada.Handle).Build();

        await ada.ProduceAsync("t", new() { Value = "a" });
        var refused = await Assert.ThrowsAnyAsync<KafkaException>(() => bo.ProduceAsync("t", new()));

        var broker = Assert.Single(admin.GetMetadata(Deadline.Limit).Brokers);
        Assert.Equal(kafka.ContainerBootstrapServers, $"{broker.Host}:{broker.Port}");
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refused.Error.Code);
        Assert.Single(await kafka.Read("t"));
    }

    [Fact]
    public async Task A_leader_moves_to_a_broker_without_a_replica()
    {
        var settings = new Dictionary<string, string> { ["default.replication.factor"] = "1" };
        await using var kafka = await TestCluster.Start(2, settings);
        await kafka.Produce("t", "a");
        var old = await kafka.LeaderOf("t");

        var leader = await kafka.MoveLeader("t");

        Assert.Equal((3 - old, leader), (leader, await kafka.LeaderOf("t")));
        Assert.Equal("a", Assert.Single(await kafka.Read("t")).Value);
    }

    [Fact]
    public async Task A_failed_test_gets_the_report_although_no_broker_is_up_and_the_next_one_starts_healed()
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t"] });

        var failure = await Assert.ThrowsAsync<TestClusterException>(() => kafka.RunTest(() =>
        {
            kafka.Kill(1);
            throw new InvalidOperationException("no invoice");
        }));
        await kafka.RunTest(async () => Assert.Contains("Faults: none", await kafka.Report()));

        Assert.IsType<InvalidOperationException>(failure.InnerException);
        Assert.Matches("(?s)^no invoice.*1 is down.*broker 1 was killed.*They are unknown", failure.Message);
        Assert.Empty(await kafka.Read("t"));
    }

    [Fact]
    public async Task The_report_has_the_groups_of_the_other_brokers_while_one_is_frozen()
    {
        await using var kafka =
            await TestCluster.Start(new TestClusterOptions { Brokers = 3, Topics = ["t"] });
        var config = new ConsumerConfig(kafka.ClientConfig) { GroupId = "g" };
        using var consumer = new ConsumerBuilder<Null, string>(config).Build();

        // The new coordinator may not have its partition yet, and librdkafka does not retry this call.
        Deadline.BlockUntil(
            () => Record.Exception(() => consumer.Committed([new("t", 0)], Deadline.Limit)),
            static error => error is not KafkaException { Error.Code: ErrorCode.NotCoordinatorForGroup });
        consumer.Commit([new TopicPartitionOffset("t", 0, 0)]);
        await kafka.Produce("t", "a");
        var coordinator = await kafka.LeaderOf("__consumer_offsets");
        await kafka.MoveLeader("t", 0, coordinator);
        await kafka.Read("t");    // a new leader knows its offsets only after all followers have fetched

        kafka.Pause((coordinator % 3) + 1);

        Assert.Matches("(?s)g is Empty.*t-0 has a lag of 1.*may be missing", await kafka.Report());
    }

    private static IProducer<Null, string> Quiet(IDictionary<string, string> config) =>
        new ProducerBuilder<Null, string>(config).SetLogHandler(static (_, _) => { }).Build();
}
