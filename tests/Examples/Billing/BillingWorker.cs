using System;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Billing;

/// <summary>Publishes an invoice for each order. An order that arrives again gets the same invoice.</summary>
public sealed class BillingWorker(
    IConsumer<Ignore, string> consumer,
    IProducer<int, string> producer,
    IInvoiceStore store,
    IOptions<BillingOptions> options,
    ILogger<BillingWorker> logger) : BackgroundService
{
    private static readonly Action<ILogger, int, Exception?> LogBilled =
        LoggerMessage.Define<int>(LogLevel.Information, default, "Billed order {OrderId}");

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        consumer.Subscribe("orders");
        try
        {
            while (true)
            {
                var record = consumer.Consume(stoppingToken);
                await BillAsync(JsonSerializer.Deserialize<Order>(record.Message.Value)!, stoppingToken);
                MarkAsDone(record);
            }
        }
        finally
        {
            consumer.Close();
        }
    }

    private async Task BillAsync(Order order, CancellationToken cancellation)
    {
        var draft = new Invoice(Guid.NewGuid(), order.Id, order.Count * options.Value.CentsPerItem);
        var invoice = await store.GetOrAddAsync(draft, cancellation);
        var text = JsonSerializer.Serialize(options.Value.HasBug ? draft : invoice);
        await producer.ProduceAsync("invoices", new() { Key = order.Id, Value = text }, cancellation);
        LogBilled(logger, order.Id, null);
    }

    private void MarkAsDone(ConsumeResult<Ignore, string> record)
    {
        try
        {
            consumer.StoreOffset(record);
        }
        catch (KafkaException error) when (error.Error.Code == ErrorCode.Local_State)
        {
            // A rebalance took the partition away. Its next owner reads the order again.
        }
    }
}

public sealed record Order(int Id, int Count);

public sealed class BillingOptions
{
    public int CentsPerItem { get; set; }

    /// <summary>Publishes the draft instead of the stored invoice. Only a fault makes them differ.</summary>
    public bool HasBug { get; set; }
}
