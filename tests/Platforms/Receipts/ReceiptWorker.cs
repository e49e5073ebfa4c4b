using System;
using System.IO;
using System.Text;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Receipts;

/// <summary>
/// Writes a receipt for each refund, at least once. In a real process, its text depends on the culture, the
/// time zone and the line ends.
/// </summary>
public sealed class ReceiptWorker : BackgroundService
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var refunds = new ConsumerBuilder<Ignore, int>(new ConsumerConfig
        {
            BootstrapServers = "kafka.invalid",
            GroupId = "receipts",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoOffsetStore = false,
        }).Build();
        using var receipts = new ProducerBuilder<Null, string>(new ProducerConfig
        {
            BootstrapServers = "kafka.invalid",
            CompressionType = CompressionType.Gzip,
        }).Build();
        refunds.Subscribe("refunds");
        while (true)
        {
            var refund = refunds.Consume(stoppingToken);
            var text = await Print(refund.Message.Value);
            await receipts.ProduceAsync("receipts", new() { Value = text }, stoppingToken);
            refunds.StoreOffset(refund);
        }
    }

    private static void Main()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddHostedService<ReceiptWorker>();
        builder.Build().Run();
    }

    private static async Task<string> Print(int cents)
    {
        var due = new DateTimeOffset(new DateTime(2030, 1, 2));
        var dates = $"{due} {DateTime.Parse("2030-01-02T03:04Z")} {DateTimeOffset.Parse("2030-01-02")}";
        var pooled = new TaskCompletionSource<string>();
        ThreadPool.UnsafeQueueUserWorkItem(_ => pooled.SetResult($"{-cents - 0.5}"), null);
        await File.WriteAllLinesAsync("receipt", [dates, await pooled.Task]);
        await using (var file = new StreamWriter(
            new FileStream("receipt", FileMode.Append, FileAccess.Write, FileShare.None, 0, useAsync: true)))
        {
            await file.WriteLineAsync(JsonSerializer.Serialize(new { cents }, Indented));
        }
        return new StringBuilder().AppendLine(await File.ReadAllTextAsync("receipt")) + Environment.NewLine;
    }
}
