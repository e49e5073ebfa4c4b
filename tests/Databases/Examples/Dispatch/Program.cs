using System;
using Confluent.Kafka;
using Dispatch;
using Microsoft.Extensions.Hosting;
using Wolverine;
using Wolverine.Kafka;
using Wolverine.Postgresql;

var builder = Host.CreateApplicationBuilder(args);
var settings = builder.Configuration;
builder.UseWolverine(options =>
{
    // Wolverine creates its own tables at each start.
    options.PersistMessagesWithPostgresql(
        settings["Database"] ?? "Host=db;Database=dispatch;Username=dispatch;Password=example", "wolverine");

    // After a lost response to its insert, Wolverine leaves a message in its table until the next start.
    options.Durability.InboxStaleTime = options.Durability.OutboxStaleTime = TimeSpan.FromSeconds(10);
    options.UseKafka(settings["Kafka"] ?? "kafka.invalid:9092").ConfigureConsumers(consumer =>
    {
        consumer.GroupId = "dispatch";
        consumer.AutoOffsetReset = AutoOffsetReset.Earliest;
    });
    options.ListenToKafkaTopic("parcels").ReceiveRawJson<ParcelPacked>().UseDurableInbox();
    options.PublishMessage<Pickup>().ToKafkaTopic("pickups").UseDurableOutbox();
});
await builder.Build().RunAsync();
