using Confluent.Kafka;
using Microsoft.AspNetCore.Builder;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Shop;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;
builder.Services.AddDbContextFactory<ShopDatabase>(
    options => options.UseSqlite(settings.GetConnectionString("Shop")));
builder.Services.AddSingleton(_ =>
    new ProducerBuilder<int, string>(settings.GetSection("Producer").Get<ProducerConfig>()).Build());
builder.Services.AddHostedService<OutboxRelay>();

var app = builder.Build();
await using (var scope = app.Services.CreateAsyncScope())
{
    await scope.ServiceProvider.GetRequiredService<ShopDatabase>().Database.EnsureCreatedAsync();
}
app.MapPost("/orders", OrderEndpoints.PlaceAsync);
app.MapGet("/orders/{id:int}", OrderEndpoints.FindAsync);
await app.RunAsync();
