using System;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Warehouse;

// The settings choose among the usual ways to register a context and to create its tables.
var builder = Host.CreateApplicationBuilder(args);
var settings = builder.Configuration;
switch (settings["Registration"])
{
    case "pool":
        builder.Services.AddDbContextPool<StockDatabase>(UseServer);
        break;
    case "factory":
        builder.Services.AddDbContextFactory<StockDatabase>(UseServer);
        break;
    case "on-configuring":
        builder.Services.AddDbContext<StockDatabase>();
        break;
    default:
        builder.Services.AddDbContext<StockDatabase>(UseServer);
        break;
}
builder.Services.AddHostedService<DeliveryWorker>();

var host = builder.Build();
await using (var scope = host.Services.CreateAsyncScope())
{
    var database = scope.ServiceProvider.GetRequiredService<StockDatabase>().Database;
    switch (settings["Schema"])
    {
        case "migrate":
            database.Migrate();
            break;
        case "migrate-async":
            await database.MigrateAsync();
            break;
        case "recreate":
            database.EnsureDeleted();
            Console.WriteLine($"created: {database.EnsureCreated()}");
            break;
        case "ensure-created":
            Console.WriteLine($"created: {await database.EnsureCreatedAsync()}");
            break;
    }
}
await host.RunAsync();

void UseServer(DbContextOptionsBuilder options) => options.UseSqlServer(
    $"Server=sql.invalid;Database={settings["Database"] ?? "Stock"}", sql => sql.EnableRetryOnFailure());
