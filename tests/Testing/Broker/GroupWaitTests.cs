using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Testing;
using Testbed.Tests.Shared;
using Xunit;
using ApiKey = Testbed.Wire.ApiKey;

namespace Testbed.Tests.Testing.Broker;

/// <summary>The waits for a group end neither too early nor never.</summary>
public sealed class GroupWaitTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_member_that_begins_at_the_end_gets_the_next_record(GroupProtocol protocol)
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t"] });
        var lookups = kafka.On(ApiKey.ListOffsets).Delay(TimeSpan.FromMilliseconds(700));
        using var consumer = Subscribe(kafka, new() { GroupProtocol = protocol });
        var polling = Task.Factory.StartNew(
            () => consumer.Consume(Long), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        await kafka.WaitForAssignment("g", timeout: Long);
        await kafka.Produce("t", "a");

        Assert.Equal("a", (await polling)?.Message.Value);
        Assert.NotEqual(0, lookups.Count);
        consumer.Close();
    }

    [Fact]
    public async Task A_member_that_nobody_polls_is_not_ready()
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t"] });
        using var consumer = Subscribe(kafka, new());

        await Deadline.Until(
            () => Assert.ThrowsAsync<TestClusterException>(
                () => kafka.WaitForAssignment("g", 1, TimeSpan.Zero)),
            static error => error.Message.EndsWith("has not begun to read it. Does it poll?"));
    }

    [Theory]
    [InlineData(GroupProtocol.Classic)]
    [InlineData(GroupProtocol.Consumer)]
    public async Task A_group_has_not_caught_up_with_a_topic_that_it_has_not_noticed_yet(
        GroupProtocol protocol)
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t"] });
        await kafka.Produce("t", "a");
        var config =
            new ConsumerConfig { GroupProtocol = protocol, AutoOffsetReset = AutoOffsetReset.Earliest };
        using var consumer = Subscribe(kafka, config, "later");
        consumer.Commit(NextRecord(consumer));
        await kafka.WaitForCatchUp("g", Long);

        await kafka.Produce("later", "b");

        var early =
            await Assert.ThrowsAsync<TestClusterException>(() => kafka.WaitForCatchUp("g", TimeSpan.Zero));
        Assert.Matches("later|state", early.Message);

        // With KIP-848, librdkafka's Dispose may spin forever during a rebalance, unless Close comes first.
        consumer.Close();
    }

    [Fact]
    public async Task A_member_that_has_died_is_not_ready()
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t"] });
        await kafka.Produce("t", "a");
        using (var consumer = Subscribe(kafka, new() { AutoOffsetReset = AutoOffsetReset.Earliest }))
        {
            consumer.Commit(consumer.Consume(Long));    // without Close, it does not leave
        }

        await Deadline.Until(
            () => Record.ExceptionAsync(() => kafka.WaitForAssignment("g", 1, TimeSpan.Zero)),
            static error => error?.Message.Contains("which is not connected") == true);
    }

    [Fact]
    public async Task The_markers_of_transactions_and_aborted_records_are_no_lag()
    {
        await using var kafka = await TestCluster.Start(new TestClusterOptions { Topics = ["t"] });
        var config = new ProducerConfig(kafka.ClientConfig) { TransactionalId = "x" };
        using var producer = new ProducerBuilder<Null, string>(config).Build();
        producer.InitTransactions(Long);
        foreach (var (value, end) in new (string, Action)[]
            { ("kept", producer.CommitTransaction), ("aborted", producer.AbortTransaction) })
        {
            producer.BeginTransaction();
            await producer.ProduceAsync("t", new() { Value = value });
            end();
        }
        using var consumer = Subscribe(kafka, new() { AutoOffsetReset = AutoOffsetReset.Earliest });
        var record = consumer.Consume(Long);

        var early = await Assert.ThrowsAsync<TestClusterException>(
            () => kafka.WaitForCatchUp("g", TimeSpan.Zero));
        consumer.Commit(record);
        await kafka.WaitForCatchUp("g", Long);

        Assert.Contains("t-0 has a lag of 1", early.Message);
        Assert.Equal(["kept"], (await kafka.Read("t")).Select(static it => it.Value));

        producer.BeginTransaction();
        await producer.ProduceAsync("t", new() { Value = "open" });
        var hidden =
            await Assert.ThrowsAsync<TestClusterException>(() => kafka.WaitForCatchUp("g", TimeSpan.Zero));
        Assert.Contains("an open transaction hides the records of t-0", hidden.Message);
    }

    [Fact]
    public async Task Cleaning_empties_a_compacted_topic_and_keeps_its_producer_and_its_policy()
    {
        await using var kafka = await TestCluster.Start(brokers: 3);
        var compacted = new Dictionary<string, string> { ["cleanup.policy"] = "compact" };
        await kafka.CreateTopic("t", 1, compacted);
        var config = new ProducerConfig(kafka.ClientConfig) { EnableIdempotence = true };
        using var producer = new ProducerBuilder<string, string>(config).Build();
        await producer.ProduceAsync("t", new() { Key = "k", Value = "old" });
        using (var consumer = Subscribe(kafka, new() { AutoOffsetReset = AutoOffsetReset.Earliest }))
        {
            consumer.Commit(consumer.Consume(Long));
            consumer.Close();
        }

        await kafka.Clean();
        await kafka.CreateTopic("t", 1, compacted);
        await producer.ProduceAsync("t", new() { Key = "k", Value = "new" });

        // A replaced topic would begin at offset 0 again.
        Assert.Equal([(1, "new")], (await kafka.Read("t")).Select(static it => (it.Offset, it.Value)));
        var gone = await Assert.ThrowsAsync<TestClusterException>(
            () => kafka.WaitForCatchUp("g", TimeSpan.Zero));
        Assert.Contains("does not exist", gone.Message);
    }

    private static ConsumeResult<Ignore, string> NextRecord(IConsumer<Ignore, string> consumer)
    {
        while (true)
        {
            try
            {
                return consumer.Consume(Long);
            }
            catch (ConsumeException error) when (error.Error.Code == ErrorCode.UnknownTopicOrPart)
            {
                // The client reports a missing topic once.
            }
        }
    }

    private static IConsumer<Ignore, string> Subscribe(
        TestCluster kafka, ConsumerConfig config, params string[] further)
    {
        (config.BootstrapServers, config.GroupId) = (kafka.BootstrapServers, "g");
        (config.EnableAutoCommit, config.FetchWaitMaxMs) = (false, 20);
        var consumer = new ConsumerBuilder<Ignore, string>(config).Build();
        consumer.Subscribe(["t", .. further]);
        return consumer;
    }
}
