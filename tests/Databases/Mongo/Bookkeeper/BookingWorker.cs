using System;
using System.Threading.Tasks;
using Confluent.Kafka;
using MongoDB.Driver;

namespace Bookkeeper;

/// <summary>
/// Books each payment once, adds it to its account, and publishes a receipt at least once. The first argument
/// chooses the way. If the second is "True", that way has one mistake.
/// </summary>
public sealed class BookingWorker : IDisposable
{
    private const string Kafka = "kafka.invalid:9092";

    private readonly MongoClient _client = new("mongodb://app:secret@mongo:27017/?replicaSet=bank");
    private readonly IProducer<Null, int> _producer =
        new ProducerBuilder<Null, int>(new ProducerConfig { BootstrapServers = Kafka }).Build();

    public static async Task Main(string[] args)
    {
        using var worker = new BookingWorker();
        await worker.Run(way: args[0], hasBug: bool.Parse(args[1]));
    }

    public void Dispose()
    {
        _producer.Dispose();
        _client.Dispose();
    }

    private static Task Consume(Func<int, Task> handle) => Task.Run(async () =>
    {
        var config = new ConsumerConfig { BootstrapServers = Kafka, GroupId = "bank" };
        (config.AutoOffsetReset, config.EnableAutoOffsetStore) = (AutoOffsetReset.Earliest, false);
        using var consumer = new ConsumerBuilder<Ignore, int>(config).Build();
        consumer.Subscribe("payments");
        while (consumer.Consume() is { } record)
        {
            await handle(record.Message.Value);
            consumer.StoreOffset(record);
        }
    });

    private async Task Run(string way, bool hasBug)
    {
        var database = _client.GetDatabase("bank");
        var books = new Books(database, hasBug);
        if (way == "no-resume-token")
        {
            var relay = new ReceiptRelay(database, hasBug);
            using var changes = await relay.Watch();
            await await Task.WhenAny(relay.Publish(changes, SendReceipt), Consume(books.Idempotently));
            return;
        }
        Func<int, Task> book = way switch
        {
            "forgotten-session" => books.ForgottenSession,
            "repeated-transaction" => books.RepeatedTransaction,
            "lost-update" => books.LostUpdate,
            "no-unique-index" => books.NoUniqueIndex,
            _ => throw new ArgumentException($"There is no way '{way}'.", nameof(way)),
        };
        await Consume(async payment =>
        {
            await book(payment);
            await SendReceipt(payment);
        });
    }

    private Task SendReceipt(int payment) => _producer.ProduceAsync("receipts", new() { Value = payment });
}
