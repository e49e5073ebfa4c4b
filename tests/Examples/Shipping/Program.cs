using Confluent.Kafka;
using Microsoft.Extensions.Hosting;
using Shipping;
using Wolverine;
using Wolverine.Kafka;

var builder = Host.CreateApplicationBuilder(args);
builder.UseWolverine(options =>
{
    options.UseKafka(builder.Configuration["Kafka"] ?? "kafka.invalid:9092").ConfigureConsumers(config =>
    {
        config.GroupId = "shipping";
        config.AutoOffsetReset = AutoOffsetReset.Earliest;
    });

    // Without a database, only inline endpoints keep a message in Kafka until its result is there too.
    options.ListenToKafkaTopic("payments").ReceiveRawJson<OrderPaid>().ProcessInline();
    options.PublishMessage<Shipment>().ToKafkaTopic("shipments").SendInline();
});
await builder.Build().RunAsync();
