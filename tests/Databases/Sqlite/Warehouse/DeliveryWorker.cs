using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Warehouse;

/// <summary>Stores and counts each delivery. Only the row version protects the count from a race.</summary>
public sealed class DeliveryWorker(IServiceScopeFactory scopes, IConfiguration settings) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await Task.Yield();
        using var consumer = new ConsumerBuilder<Ignore, int>(new ConsumerConfig
        {
            BootstrapServers = "kafka.invalid:9092",
            GroupId = settings["Database"] ?? "Stock",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoOffsetStore = false,
        }).Build();
        consumer.Subscribe("deliveries");
        while (true)
        {
            var record = consumer.Consume(stoppingToken);
            while (!await TryStoreAsync(record.Message.Value, stoppingToken))
            {
                Console.WriteLine("conflict");
            }
            consumer.StoreOffset(record);
        }
    }

    private async Task<bool> TryStoreAsync(int number, CancellationToken stopping)
    {
        await using var scope = scopes.CreateAsyncScope();
        var database = scope.ServiceProvider.GetRequiredService<StockDatabase>();
        var stock = await database.Stock.SingleAsync(stopping);
        if (await database.Deliveries.AnyAsync(one => one.Number == number, stopping))
        {
            return true;
        }
        var last = await database.Deliveries.OrderBy(one => one.ArrivedAt).LastOrDefaultAsync(stopping);
        var version = stock.Version;
        stock.Count++;
        database.Add(new Delivery { Number = number, Note = last is null ? null : $"after {last.Number}" });
        try
        {
            await database.SaveChangesAsync(stopping);
        }
        catch (DbUpdateException error) when (error is DbUpdateConcurrencyException
            || database.Deliveries.Any(one => one.Number == number))
        {
            return false;
        }
        return version.SequenceEqual(stock.Version)
            ? throw new InvalidOperationException("The row version has not changed.")
            : true;
    }
}
