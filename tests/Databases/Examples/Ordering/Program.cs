using Confluent.Kafka;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Ordering;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
builder.Services.AddDbContextFactory<OrderDatabase>(
    options => options.UseNpgsql(settings.GetConnectionString("Orders")));
builder.Services.AddSingleton(_ =>
    new ProducerBuilder<int, string>(settings.GetSection("Producer").Get<ProducerConfig>()).Build());
builder.Services.AddHostedService<OutboxRelay>();

var app = builder.Build();
await using (var scope = app.Services.CreateAsyncScope())
{
    // EF Core's own lock ends after each migration, so two instances could both apply the next one.
    var database = scope.ServiceProvider.GetRequiredService<OrderDatabase>().Database;
    await database.OpenConnectionAsync();
    await database.ExecuteSqlAsync($"SELECT pg_advisory_lock(1)");
    await database.MigrateAsync();
    await database.ExecuteSqlAsync($"SELECT pg_advisory_unlock(1)");
}
app.MapPost("/orders", OrderEndpoint.PlaceAsync);
await app.RunAsync();
