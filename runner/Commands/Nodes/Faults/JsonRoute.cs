using System;
using System.Globalization;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Testbed.Testing;

namespace Testbed.Runner.Commands;

/// <summary>An HTTP request that controls the brokers of a test.</summary>
internal sealed record JsonRoute(string Method, string[] Path, string Text)
{
    private const int BodyBytesMax = 64 * 1024;

    public static JsonSerializerOptions Plain { get; } = new() { Encoder = JsonStyle.Writing.Encoder };

    /// <param name="context">The request and its response.</param>
    /// <param name="serve">Returns null for an unknown route.</param>
    /// <param name="usage">Lists the known routes.</param>
    public static async Task Respond(
        HttpContext context, Func<JsonRoute, Task<JsonReply?>> serve, string usage)
    {
        var (request, bytes) = (context.Request, new byte[BodyBytesMax]);
        var length = await request.Body.ReadAtLeastAsync(
            bytes, bytes.Length, throwOnEndOfStream: false, context.RequestAborted);
        var text = TextFile.Decode(bytes.AsSpan(0, length)) ?? "";
        var route = new JsonRoute(request.Method, $"{request.Path}".Trim('/').Split('/'), text);
        var reply = request.Headers.Origin.Count > 0
            ? JsonReply.Error(StatusCodes.Status403Forbidden, "a web page cannot add faults")
            : await route.Try(serve) ?? JsonReply.Error(StatusCodes.Status404NotFound, $"use {usage}");
        context.Response.StatusCode = reply.Status;
        context.Response.Headers.Location = reply.Location;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync($"{reply.Body.ToJsonString(Plain)}\n", context.RequestAborted);
    }

    public static int Broker(string text, int count) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var id) && id >= 1 && id <= count
            ? id
            : throw new JsonException($"there is no broker '{text}'; the brokers have the ids 1 to {count}");

    /// <exception cref="JsonException">The body is no object, or has another member.</exception>
    public RouteBody Body(params string[] members)
    {
        var given =
            JsonNode.Parse(Text) as JsonObject ?? throw new JsonException("the body must be a JSON object");
        return given.Select(static it => it.Key).Except(members).FirstOrDefault() is { } unknown
            ? throw new JsonException($"there is no member '{unknown}'; use {string.Join(", ", members)}")
            : new RouteBody(given);
    }

    private async Task<JsonReply?> Try(Func<JsonRoute, Task<JsonReply?>> serve)
    {
        try
        {
            return await serve(this);
        }
        catch (Exception error) when (error is JsonException or TestClusterException or ArgumentException)
        {
            var words = error.Message.Replace(nameof(RequestRule.FromClient), "clientId");
            return JsonReply.Error(StatusCodes.Status400BadRequest, words);
        }
        catch (Exception error)
        {
            return JsonReply.Error(StatusCodes.Status500InternalServerError, error.Message);
        }
    }
}

/// <summary>The response to a <see cref="JsonRoute"/>.</summary>
internal sealed record JsonReply(JsonNode Body, int Status = StatusCodes.Status200OK, string? Location = null)
{
    public static JsonReply Error(int status, string words) =>
        new(new JsonObject { ["error"] = words }, status);
}
