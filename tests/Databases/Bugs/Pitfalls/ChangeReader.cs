using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Pitfalls;

/// <summary>Copies each captured row of the outbox once, and saves its position with the copy.</summary>
public sealed class ChangeReader(string way, bool hasBug)
{
    public const string Topic = "bank.public.outbox";

    public const string Schema = """
        create table copies (payment int not null);
        create table progress (position bigint[] not null);
        insert into progress values ('{}');
        """;

    public Task Run(string brokers) => Task.Run(async () =>
    {
        var config = new ConsumerConfig { BootstrapServers = brokers, GroupId = "copies" };
        (config.AutoOffsetReset, config.EnableAutoOffsetStore) = (AutoOffsetReset.Earliest, false);
        using var consumer = new ConsumerBuilder<Ignore, string>(config).Build();
        consumer.Subscribe(Topic);
        while (true)
        {
            var record = consumer.Consume();
            var change = JsonNode.Parse(record.Message.Value)!["payload"]!;
            await Sql.Retry(connection => connection.Execute(
                "with moved as (update progress set position = $1 where position < $1 returning 1) "
                    + "insert into copies select $2 from moved",
                PositionOf(record.Offset, change["source"]!),
                (int)change["after"]!["payment"]!));
            consumer.StoreOffset(record);
        }
    });

    private long[] PositionOf(long offset, JsonNode source)
    {
        var lastCommit = JsonSerializer.Deserialize<long?[]>(
            (string)source["sequence"]!, JsonSerializerOptions.Web)![0];
        return way switch
        {
            _ when !hasBug => [lastCommit ?? 0, (long)source["lsn"]!],

            // After a crash, the connector publishes changes again, at new offsets.
            // https://github.com/memiiso/debezium-server-iceberg/issues/290
            // https://github.com/MaterializeInc/materialize/issues/14211
            "offset-as-id" => [offset],

            // A transaction that writes first and commits last has the lower LSN.
            // https://github.com/MaterializeInc/materialize/issues/5262
            _ => [(long)source["lsn"]!],
        };
    }
}
