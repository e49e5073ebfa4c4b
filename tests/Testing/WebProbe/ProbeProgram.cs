using System;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;

namespace WebProbe;

public sealed class ProbeProgram
{
    private static async Task Main(string[] args)
    {
        switch (args)
        {
            case ["site", var url]:
                await ProbeSite.Create().RunAsync(url);
                break;
            case ["gossip", ..]:
                Gossip.Tell();
                break;
            case ["secure"]:
                await RunSecureSite();
                break;
            case ["tour", var url]:
                (await ClientTour.Run(new Uri(url))).ForEach(Console.WriteLine);
                break;
            default:
                await HostStyles.Run(args[0]);
                break;
        }
    }

    private static Task RunSecureSite()
    {
        var builder = WebApplication.CreateBuilder();
        builder.Services.AddDataProtection();
        var app = builder.Build();
        app.Urls.Add("http://secure.test:8080");
        app.Urls.Add("https://secure.test:8443");
        app.UseHttpsRedirection();
        var protector = app.Services.GetDataProtector("probe");
        app.MapGet("/protect", (string text) => protector.Protect(text));
        app.MapGet("/unprotect", (string text) => protector.Unprotect(text));
        return app.RunAsync();
    }
}
