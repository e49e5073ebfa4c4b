using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;

namespace Shop;

/// <summary>Sends the outbox to Kafka. Deletes a message only after Kafka has acknowledged it.</summary>
internal sealed class OutboxRelay(IDbContextFactory<ShopDatabase> shops, IProducer<int, string> producer)
    : BackgroundService
{
    private const int BatchSize = 100;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await using var shop = await shops.CreateDbContextAsync(stoppingToken);
            var batch = await shop.Outbox.OrderBy(one => one.Id).Take(BatchSize).ToListAsync(stoppingToken);
            await Task.WhenAll(batch.Select(one =>
                producer.ProduceAsync(one.Topic, new() { Key = one.Key, Value = one.Value }, stoppingToken)));
            shop.Outbox.RemoveRange(batch);
            await shop.SaveChangesAsync(stoppingToken);
        }
    }
}
