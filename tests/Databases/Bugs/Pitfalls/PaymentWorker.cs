using System;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Pitfalls;

/// <summary>
/// Books each payment once, adds it to its account, and publishes a receipt at least once. The first argument
/// chooses the way. If the second is "True", that way has one mistake.
/// </summary>
public sealed class PaymentWorker : IDisposable
{
    public const string Schema = """
        create table inbox (payment int primary key, done bool not null default false, claim uuid);
        create table bookings (id serial primary key, payment int not null);
        create table accounts (id int primary key, cents int not null);
        create table outbox (id serial primary key, payment int not null);
        create table relay (last_id int not null);
        insert into accounts values (0, 0), (1, 0), (2, 0);
        insert into relay values (0);
        """;

    private const string Kafka = "kafka.invalid:9092";

    private readonly IProducer<Null, int> _producer =
        new ProducerBuilder<Null, int>(new ProducerConfig { BootstrapServers = Kafka }).Build();

    public static async Task Main(string[] args)
    {
        using var worker = new PaymentWorker();
        await await Task.WhenAny(worker.Start(way: args[0], hasBug: bool.Parse(args[1])));
    }

    public void Dispose() => _producer.Dispose();

    private static Task Consume(Func<int, Task> handle) => Task.Run(async () =>
    {
        using var consumer = new ConsumerBuilder<Ignore, int>(new ConsumerConfig
        {
            BootstrapServers = Kafka,
            GroupId = "payments",
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoOffsetStore = false,
        }).Build();
        consumer.Subscribe("payments");
        while (true)
        {
            var record = consumer.Consume();
            await handle(record.Message.Value);
            consumer.StoreOffset(record);
        }
    });

    private Task[] Start(string way, bool hasBug)
    {
        var (handlers, jobs) = (new Handlers(hasBug), new Jobs(hasBug, SendReceipt));
        return way switch
        {
            "late-commit" => [Consume(Handlers.BookWithOutbox), jobs.RelayOutbox()],
            "offset-as-id" or "lsn-as-order" =>
                [Consume(Handlers.BookWithOutbox), new ChangeReader(way, hasBug).Run(Kafka)],
            "lost-lock" => [Consume(ThenReceipt(Handlers.Enqueue)), jobs.BookAsLeader()],
            "lost-update" => [Consume(ThenReceipt(handlers.LostUpdate))],
            "check-then-insert" => [Consume(ThenReceipt(handlers.CheckThenInsert))],
            "retried-commit" => [Consume(ThenReceipt(handlers.RetriedCommit))],
            "separate-mark" => [Consume(ThenReceipt(handlers.SeparateMark))],
            _ => throw new ArgumentException($"There is no way '{way}'.", nameof(way)),
        };
    }

    private Func<int, Task> ThenReceipt(Func<int, Task> handle) => async payment =>
    {
        await handle(payment);
        await SendReceipt(payment);
    };

    private Task SendReceipt(int payment) => _producer.ProduceAsync("receipts", new() { Value = payment });
}
