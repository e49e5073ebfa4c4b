using Dedup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using StackExchange.Redis;

var builder = Host.CreateApplicationBuilder(args);
builder.Services.AddSingleton<IConnectionMultiplexer>(
    _ => ConnectionMultiplexer.Connect("cache:6379,abortConnect=false"));
builder.Services.AddHostedService<VoteWorker>();
await builder.Build().RunAsync();
