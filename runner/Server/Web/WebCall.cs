using System;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Threading;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Wire;

namespace Testbed.Server.Web;

/// <summary>One HTTP request: its parameters and its response.</summary>
internal sealed class WebCall(HttpContext http)
{
    /// <summary>Shorter than for commands, because a person waits for the page.</summary>
    public const long TimeoutMs = 5_000;

    private static readonly JsonSerializerOptions Strict = new(JsonSerializerOptions.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        Converters = { new JsonStringEnumConverter(allowIntegerValues: false) },
    };

    public HttpContext Http => http;

    public string Method => http.Request.Method == "HEAD" ? "GET" : http.Request.Method;

    /// <summary>The name as it was sent. Request.Host would throw for invalid Punycode.</summary>
    public string Host => new HostString(http.Request.Headers.Host.ToString()).Host;

    public WebConnection Connection => http.Features.Get<WebConnection>()!;

    public string Path => http.Request.Path.Value ?? "/";

    /// <summary>True if the request holds records or a large body.</summary>
    public bool IsTransfer { get; set; }

    /// <summary>False for requests that change something or read records.</summary>
    public bool IsShortQuery => Method == "GET" && !IsTransfer;

    public CancellationToken Cancel => http.RequestAborted;

    /// <summary>Returns null for a missing or empty parameter.</summary>
    public string? this[string name] => Unbounded(name) is not { } value ? null
        : Encoding.UTF8.GetByteCount(value) <= Limits.StringMaxBytes ? value
        : throw Refusal(400, $"{name} is longer than the limit of {Limits.StringMaxBytes} bytes");

    public static BadHttpRequestException Refusal(int status, string message) => new(message, status);

    public static int StatusOf(Exception failure) => failure switch
    {
        BadHttpRequestException refusal => refusal.StatusCode,
        CommandException
        {
            Error: ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed
                or ErrorCode.ClusterAuthorizationFailed or ErrorCode.TransactionalIdAuthorizationFailed,
        } => 403,
        _ => 422,
    };

    /// <summary>Returns the parameters and the login for work that outlasts this request.</summary>
    public WebCall Detached(CancellationToken stop)
    {
        var copy = new DefaultHttpContext { RequestAborted = stop };
        copy.Request.Method = Method;
        copy.Request.QueryString = http.Request.QueryString;
        copy.Request.Headers.Authorization = http.Request.Headers.Authorization;
        copy.Connection.RemoteIpAddress = http.Connection.RemoteIpAddress;
        copy.Features.Set(Connection);
        return new(copy) { IsTransfer = IsTransfer };
    }

    /// <summary>Returns a parameter that need not fit into a string of Kafka's protocol.</summary>
    public string? Unbounded(string name) =>
        http.Request.Query[name] is [{ Length: > 0 } value, ..] ? value : null;

    public string Required(string name) => this[name] ?? throw Refusal(400, $"give a value for {name}");

    public long? Number(string name, long min = 0, long max = long.MaxValue) =>
        this[name] is not { } text ? null
        : long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw Refusal(
                400, $"{name}={text[..Math.Min(text.Length, 40)]}: give a whole number from {min} to {max}");

    public async Task<ArraySegment<byte>> Body(int bytesMax, string advice)
    {
        var announced = http.Request.ContentLength ?? bytesMax;
        if (announced <= bytesMax)
        {
            var bytes = new byte[announced + 1];
            var count = await http.Request.Body.ReadAtLeastAsync(
                bytes, bytes.Length, throwOnEndOfStream: false, Cancel);
            if (count <= bytesMax)
            {
                return new(bytes, 0, count);
            }
        }
        throw Refusal(413, $"the input is larger than the limit of {bytesMax} bytes; {advice}");
    }

    /// <summary>Reads a body so small that each of its texts fits a string of Kafka's protocol.</summary>
    public async Task<T> Form<T>(T? ifEmpty = null)
        where T : class
    {
        var body = await Body(Limits.StringMaxBytes, "use shorter names");
        try
        {
            return (body.Count == 0 ? ifEmpty : JsonSerializer.Deserialize<T>(body, Strict))
                ?? throw Refusal(400, "send the form as JSON in the body");
        }
        catch (JsonException error)
        {
            throw Refusal(400, $"the form has a missing or invalid value at {error.Path}");
        }
    }

    /// <summary>Sends the bytes in pieces, so that the server does not copy all of them at once.</summary>
    public async Task Write(ReadOnlyMemory<byte> bytes)
    {
        const int PieceBytes = 64 * 1024;
        for (var at = 0; at < bytes.Length; at += PieceBytes)
        {
            await http.Response.Body.WriteAsync(bytes[at..Math.Min(bytes.Length, at + PieceBytes)], Cancel);
        }
    }

    public Task Respond(object json) => http.Response.WriteAsJsonAsync(json, Cancel);

    public Task Respond(string type, string text)
    {
        http.Response.ContentType = $"{type}; charset=utf-8";
        return http.Response.WriteAsync(text, Cancel);
    }
}
