using Ledger;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

var builder = Host.CreateApplicationBuilder(args);
builder.Services.AddSingleton(
    _ => NpgsqlDataSource.Create(builder.Configuration.GetConnectionString("Ledger")!));
builder.Services.AddHostedService<LedgerWorker>();
await builder.Build().RunAsync();
