using System;
using System.Collections.Generic;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Autofac;
using Autofac.Extensions.DependencyInjection;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace WebProbe;

/// <summary>Builds a container in one of many ways, and writes a setting to its ledger.</summary>
internal static class HostStyles
{
    private static readonly Dictionary<string, string?> Defaults = new() { ["Shop:Name"] = "program" };

    public static Task Run(string style) => style switch
    {
        "application" => Application(_ => { }),
        "autofac" => Application(builder => builder.ConfigureContainer(
            new AutofacServiceProviderFactory(), all => all.RegisterType<ConsoleLedger>().As<ILedger>())),
        "throwing" => Application(builder => builder.Services.AddHostedService<Throwing>()),
        "web" => Web(),
        "classic" => Classic(),
        "plain" => Plain(),
        _ => Task.CompletedTask,
    };

    private static Task Application(Action<HostApplicationBuilder> configure)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection(Defaults);
        var early = builder.Configuration["Shop:Name"];
        builder.Services.AddSingleton<ILedger, ConsoleLedger>();
        configure(builder);
        return Start(builder.Build(), early);
    }

    private static Task Web()
    {
        var builder = WebApplication.CreateBuilder(["--Shop:Name=program"]);
        var early = builder.Configuration["Shop:Name"];
        builder.Host.UseServiceProviderFactory(new AutofacServiceProviderFactory());
        builder.Host.ConfigureContainer<ContainerBuilder>(
            all => all.RegisterType<ConsoleLedger>().As<ILedger>());
        return Start(builder.Build(), early);
    }

    private static Task Classic()
    {
        string? early = null;
        var host = Host.CreateDefaultBuilder(["--Shop:Name=program"])
            .ConfigureWebHostDefaults(web => web.Configure(_ => { }))
            .ConfigureServices((context, _) => early = context.Configuration["Shop:Name"])
            .ConfigureContainer<IServiceCollection>(all => all.AddSingleton<ILedger, ConsoleLedger>())
            .Build();
        return Start(host, early);
    }

    private static async Task Plain()
    {
        IConfiguration settings = new ConfigurationBuilder().AddInMemoryCollection(Defaults).Build();
        await using var provider = new ServiceCollection()
            .AddSingleton(settings).AddSingleton<ILedger, ConsoleLedger>().BuildServiceProvider();
        Report(provider, settings["Shop:Name"]);
    }

    private static Task Start(IHost host, string? early)
    {
        Report(host.Services, early);
        return host.RunAsync();
    }

    private static void Report(IServiceProvider services, string? early)
    {
        var section = services.GetRequiredService<IConfiguration>().GetSection("Shop");
        var bound = section.Get<Dictionary<string, string>>()!;
        services.GetRequiredService<ILedger>().Write($"{early} {string.Concat(bound)}");
    }

    private sealed class ConsoleLedger : ILedger
    {
        public void Write(string line) => Console.WriteLine(line);
    }

    private sealed class Throwing : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await Task.Delay(TimeSpan.FromSeconds(10), stoppingToken);
            throw new InvalidDataException("planted");
        }
    }
}

public interface ILedger
{
    void Write(string line);
}
