using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;

namespace Ordering;

/// <summary>
/// Sends the outbox to Kafka, and deletes a row only after Kafka has acknowledged it. The relay keeps no
/// last id, because a row with a lower id can commit later. An error ends the process.
/// </summary>
internal sealed class OutboxRelay(IDbContextFactory<OrderDatabase> databases, IProducer<int, string> producer)
    : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(2));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await SendBatchAsync(stoppingToken);
        }
    }

    /// <summary>The row locks keep other instances from sending the same rows.</summary>
    private async Task SendBatchAsync(CancellationToken stopping)
    {
        await using var database = await databases.CreateDbContextAsync(stopping);
        await using var transaction = await database.Database.BeginTransactionAsync(stopping);
        var batch = await database.Outbox
            .FromSql($"""SELECT * FROM "Outbox" ORDER BY "Id" LIMIT 100 FOR UPDATE SKIP LOCKED""")
            .ToListAsync(stopping);
        await Task.WhenAll(batch.Select(one =>
            producer.ProduceAsync("orders", new() { Key = one.Key, Value = one.Value }, stopping)));
        database.Outbox.RemoveRange(batch);
        await database.SaveChangesAsync(stopping);
        await transaction.CommitAsync(stopping);
    }
}
