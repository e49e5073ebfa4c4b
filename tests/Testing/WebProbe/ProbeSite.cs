using System;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace WebProbe;

public static class ProbeSite
{
    public static WebApplication Create()
    {
        var builder =
            WebApplication.CreateBuilder(new WebApplicationOptions { ApplicationName = "WebProbe" });
        builder.Logging.ClearProviders();
        builder.Services.AddResponseCompression().AddControllers();
        builder.Services.AddHealthChecks();
        var app = builder.Build();
        app.UseResponseCompression();
        app.MapControllers();
        app.MapHealthChecks("/health");
        app.Map("/echo", Echo);
        app.MapGet("/subjects", () => new[] { "orders-value" });
        app.Map("/throw", string () => throw new InvalidOperationException("planted"));
        app.Map("/too-large", string () => throw new BadHttpRequestException("planted", 413));
        app.Map("/abort", (HttpContext context) => context.Abort());
        app.Map("/wait", (int ms, CancellationToken aborted) => Task.Delay(ms, aborted));
        app.Map("/endless", async (HttpResponse response, CancellationToken aborted) =>
        {
            await response.WriteAsync("[\n", aborted);
            await response.Body.FlushAsync(aborted);
            await Task.Delay(Timeout.Infinite, aborted);
        });
        app.Map("/loop", (int count) => Results.Redirect($"/loop?count={count + 1}"));
        app.Map("/redirect", (int status, HttpResponse response) =>
        {
            (response.StatusCode, response.Headers.Location) = (status, "/echo");
        });
        app.Map("/cookie", (int hours, HttpResponse response) =>
        {
            response.Cookies.Append("user", "ada", new() { Expires = DateTimeOffset.UtcNow.AddHours(hours) });
            return Results.Redirect("/echo");
        });
        app.Map("/login", (HttpContext context) =>
        {
            context.Response.Headers.WWWAuthenticate = "Basic realm=\"probe\"";
            var given = $"{context.Request.Headers.Authorization}";
            return Results.Text(given, statusCode: given is "" ? 401 : 200);
        });
        var attempts = 0;
        app.Map("/every-third", () => Results.StatusCode(++attempts % 3 == 0 ? 200 : 503));
        return app;
    }

    private static async Task<string> Echo(HttpRequest request, CancellationToken aborted)
    {
        using var body = new StreamReader(request.Body);
        var headers = request.Headers;
        return $"{request.Method} {request.ContentType} {request.ContentLength} {headers.Cookie} "
            + $"{headers.From} {headers.AcceptEncoding} {await body.ReadToEndAsync(aborted)}";
    }
}

[ApiController]
public sealed class SquareController : ControllerBase
{
    [HttpGet("/square/{number}")]
    public int Get(int number) => number * number;
}
