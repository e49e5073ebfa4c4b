using Billing;
using Confluent.Kafka;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

var builder = Host.CreateApplicationBuilder(args);
var settings = builder.Configuration;
builder.Services.Configure<BillingOptions>(settings.GetRequiredSection("Billing"));
builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(settings.GetConnectionString("Invoices")!));
builder.Services.AddSingleton<IInvoiceStore, PostgresInvoiceStore>();
builder.Services.AddSingleton(_ =>
    new ConsumerBuilder<Ignore, string>(settings.GetSection("Consumer").Get<ConsumerConfig>()).Build());
builder.Services.AddSingleton(_ =>
    new ProducerBuilder<int, string>(settings.GetSection("Producer").Get<ProducerConfig>()).Build());
builder.Services.AddHostedService<BillingWorker>();
await builder.Build().RunAsync();
