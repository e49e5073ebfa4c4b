using System.Globalization;
using System.IO;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;

namespace Testbed.Runner.Web;

/// <summary>One HTTP request: its parameters and its response.</summary>
internal sealed class WebCall(HttpContext http)
{
    /// <summary>Shorter than for commands, because a person waits for the page.</summary>
    public const long TimeoutMs = 5_000;

    public HttpContext Http => http;

    public string Method => http.Request.Method == "HEAD" ? "GET" : http.Request.Method;

    public string Host => http.Request.Host.Host;

    public string Path => http.Request.Path.Value ?? "/";

    /// <summary>False for requests that change something or read records.</summary>
    public bool IsShortQuery =>
        Method == "GET" && Path is not ("/api/messages" or "/api/export" or "/api/exportable");

    public CancellationToken Cancel => http.RequestAborted;

    /// <summary>Returns null for a missing or empty parameter.</summary>
    public string? this[string name] =>
        http.Request.Query[name] is [{ Length: > 0 } value, ..] ? value : null;

    public static BadHttpRequestException Refusal(int status, string message) => new(message, status);

    public string Required(string name) => this[name] ?? throw Refusal(400, $"give a value for {name}");

    public long? Number(string name, long min = 0, long max = long.MaxValue) =>
        this[name] is not { } text ? null
        : long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw Refusal(400, $"{name}={text}: give a whole number from {min} to {max}");

    public async Task<MemoryStream> Body()
    {
        var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, Cancel);
        body.Position = 0;
        return body;
    }

    public Task Respond(object json) => http.Response.WriteAsJsonAsync(json, Cancel);

    public Task Respond(string type, string text)
    {
        http.Response.ContentType = $"{type}; charset=utf-8";
        return http.Response.WriteAsync(text, Cancel);
    }
}
