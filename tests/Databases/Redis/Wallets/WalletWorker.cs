using System;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using StackExchange.Redis;

namespace Wallets;

/// <summary>Books payments in one of two ways, each with or without its classic bug.</summary>
public sealed class WalletWorker(IDatabase redis, IProducer<Null, int> producer, bool hasBug)
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    /// <summary>Takes the way, and whether it has its bug.</summary>
    public static async Task Main(string[] args)
    {
        await using var redis = await ConnectionMultiplexer.ConnectAsync("cache,abortConnect=false");
        var kafka = new ClientConfig { BootstrapServers = "kafka:9092" };
        using var producer = new ProducerBuilder<Null, int>(kafka).Build();
        using var consumer = new ConsumerBuilder<int, int>(new ConsumerConfig
        {
            BootstrapServers = kafka.BootstrapServers,
            GroupId = "wallets",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoOffsetStore = false,
        }).Build();
        var worker = new WalletWorker(redis.GetDatabase(), producer, bool.Parse(args[1]));
        consumer.Subscribe("payments");
        while (true)
        {
            var record = consumer.Consume();
            var payment = record.Message.Value;
            await (args[0] == "expired-lease" ? worker.AddToWallet(payment) : worker.SendReceipt(payment));
            consumer.StoreOffset(record);
        }
    }

    /// <summary>The bug trusts the lock, whose lease may have ended before the write.</summary>
    private async Task AddToWallet(int payment)
    {
        var (owner, isSaved) = ($"{Guid.NewGuid()}", false);
        while (!isSaved)
        {
            while (!await redis.LockTakeAsync("wallet:lock", owner, Lease))
            {
                await Task.Delay(200);
            }
            var booked = $"{await redis.StringGetAsync("wallet")}".Split(' ');
            var wallet = string.Join(' ', booked.Union([$"{payment}"], StringComparer.Ordinal)).Trim();
            isSaved = await (hasBug ? redis.StringSetAsync("wallet", wallet) : SaveAsOwner(wallet, owner));
            await redis.LockReleaseAsync("wallet:lock", owner);
        }
    }

    private Task<bool> SaveAsOwner(string wallet, string owner)
    {
        var transaction = redis.CreateTransaction();
        transaction.AddCondition(Condition.StringEqual("wallet:lock", owner));
        _ = transaction.StringSetAsync("wallet", wallet);
        return transaction.ExecuteAsync();
    }

    /// <summary>The bug sets the deduplication key before the work.</summary>
    private async Task SendReceipt(int payment)
    {
        var (key, lifetime) = ($"sent:{payment}", TimeSpan.FromDays(1));
        var isNew = hasBug
            ? await redis.StringSetAsync(key, 1, lifetime, When.NotExists)
            : !await redis.KeyExistsAsync(key);
        if (isNew)
        {
            await producer.ProduceAsync("receipts", new() { Value = payment });
            if (!hasBug)
            {
                await redis.StringSetAsync(key, 1, lifetime);
            }
        }
    }
}
