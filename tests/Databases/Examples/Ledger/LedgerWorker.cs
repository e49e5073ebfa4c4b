using System;
using System.Text.Json;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Dapper;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Ledger;

/// <summary>Adds each payment to its account once, although Kafka may deliver it several times.</summary>
public sealed class LedgerWorker(NpgsqlDataSource database, IConfiguration settings) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var config = settings.GetSection("Consumer").Get<ConsumerConfig>();
        using var consumer = new ConsumerBuilder<Ignore, string>(config).Build();
        consumer.Subscribe("payments");
        try
        {
            while (true)
            {
                var record = consumer.Consume(stoppingToken);
                var payment = JsonSerializer.Deserialize<Payment>(record.Message.Value)!;
                while (!await TryBookAsync(payment))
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

    /// <summary>The mark and the new balance commit together, so that a retry is always safe.</summary>
    private async Task<bool> TryBookAsync(Payment payment)
    {
        try
        {
            await using var connection = await database.OpenConnectionAsync();
            await using var transaction = await connection.BeginTransactionAsync();
            var marked = await connection.ExecuteAsync(
                "insert into booked_payments (id) values (@Id) on conflict do nothing", payment);
            if (marked == 1)
            {
                await connection.ExecuteAsync(
                    """
                    insert into accounts (id, cents) values (@Account, @Cents)
                    on conflict (id) do update set cents = accounts.cents + @Cents
                    """,
                    payment);
            }
            await transaction.CommitAsync();
            return true;
        }
        catch (NpgsqlException error) when (error.IsTransient)
        {
            return false;
        }
    }
}

public sealed record Payment(int Id, int Account, int Cents);
