using System;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

namespace Dedup;

/// <summary>Counts each vote once, although Kafka may deliver it several times.</summary>
public sealed class VoteWorker(IConnectionMultiplexer redis) : BackgroundService
{
    private static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var config = new ConsumerConfig
        {
            BootstrapServers = "kafka:9092",
            GroupId = "votes",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoOffsetStore = false,
        };
        using var consumer = new ConsumerBuilder<int, int>(config).Build();
        consumer.Subscribe("votes");
        try
        {
            while (true)
            {
                var record = consumer.Consume(stoppingToken);
                while (!await TryCount(record.Message.Value))
                {
                    await Task.Delay(TimeSpan.FromSeconds(1), stoppingToken);
                }
                consumer.StoreOffset(record);
            }
        }
        finally
        {
            consumer.Close();
        }
    }

    /// <summary>One transaction sets the mark and counts, so that no crash can separate the two.</summary>
    private async Task<bool> TryCount(int vote)
    {
        var mark = $"seen:{vote}";
        var transaction = redis.GetDatabase().CreateTransaction();
        transaction.AddCondition(Condition.KeyNotExists(mark));
        _ = transaction.StringSetAsync(mark, 1, Memory);
        _ = transaction.StringIncrementAsync("total");
        _ = transaction.ListRightPushAsync("counted", vote);
        try
        {
            // The result is also false if Redis could not check the condition, as while it loads its data.
            return await transaction.ExecuteAsync() || await redis.GetDatabase().KeyExistsAsync(mark);
        }
        catch (Exception error) when (error is RedisException or RedisTimeoutException)
        {
            return false;
        }
    }
}
