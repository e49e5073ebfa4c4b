using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Microsoft.AspNetCore.Http;
using Testbed.Testing;
using Testbed.Wire;

namespace Testbed.Runner.Commands;

/// <summary>Offers the rules of a <see cref="TestCluster"/> over HTTP; see docs/test-cluster.md.</summary>
/// <param name="rules">The rules that the proxy applies.</param>
/// <param name="disconnect">Closes the connections of a client id, and returns their number.</param>
internal sealed class FaultRoutes(RequestRules rules, Func<string, int> disconnect)
{
    private const int BodyBytesMax = 64 * 1024;

    private static readonly JsonSerializerOptions Plain = new() { Encoder = JsonStyle.Writing.Encoder };
    private static readonly string[] Effects = ["answer", "delayMs", "loseRequest", "loseResponse"];
    private static readonly string[] Members = ["api", "topic", "clientId", "after", "times", .. Effects];

    private readonly SortedDictionary<int, (JsonObject Given, RequestRule Rule)> _known = [];
    private int _lastId;

    public async Task Respond(HttpContext context)
    {
        var (request, bytes) = (context.Request, new byte[BodyBytesMax]);
        var length = await request.Body.ReadAtLeastAsync(
            bytes, bytes.Length, throwOnEndOfStream: false, context.RequestAborted);
        var (status, body) = request.Headers.Origin.Count > 0
            ? Error(StatusCodes.Status403Forbidden, "a web page cannot add faults")
            : Route(request.Method, $"{request.Path}", TextFile.Decode(bytes.AsSpan(0, length)) ?? "");
        context.Response.StatusCode = status;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync($"{body.ToJsonString(Plain)}\n", context.RequestAborted);
    }

    private static (int, JsonNode) Error(int status, string words) =>
        (status, new JsonObject { ["error"] = words });

    private static JsonObject Parse(string text, string[] members)
    {
        var given =
            JsonNode.Parse(text) as JsonObject ?? throw new JsonException("the body must be a JSON object");
        return given.Select(static it => it.Key).Except(members).FirstOrDefault() is { } unknown
            ? throw new JsonException($"there is no member '{unknown}'; use {string.Join(", ", members)}")
            : given;
    }

    private static string? Text(JsonObject given, string name) => given[name] switch
    {
        null => null,
        JsonValue it when it.TryGetValue(out string? text) => text,
        _ => throw new JsonException($"{name} must be a string"),
    };

    private static int? Count(JsonObject given, string name) => given[name] switch
    {
        null => null,
        JsonValue it when it.TryGetValue(out int count) && count >= 0 => count,
        _ => throw new JsonException($"{name} must be a whole number from 0 up"),
    };

    private static bool IsOn(JsonObject given, string name) => given[name] switch
    {
        null => false,
        JsonValue it when it.TryGetValue(out bool isOn) => isOn,
        _ => throw new JsonException($"{name} must be true or false"),
    };

    /// <summary>Reads a number, or a name such as NotEnoughReplicas or NOT_ENOUGH_REPLICAS.</summary>
    private static T Named<T>(JsonNode? given, string problem)
        where T : struct, Enum =>
        Enum.TryParse<T>($"{given}".Replace("_", ""), ignoreCase: true, out var value)
            && Enum.IsDefined(value) && !$"{given}".Contains(',')
            ? value
            : throw new JsonException($"{problem}, but is '{given}'");

    private static RequestRule RuleOf(JsonObject given)
    {
        var rule = new RequestRule(
            Named<ApiKey>(given["api"], "api must name an API of Kafka, such as Produce"), brokerCount: 1);
        rule = Text(given, "topic") is { } topic ? rule.ForTopic(topic) : rule;
        rule = Text(given, "clientId") is { } client ? rule.FromClient(client) : rule;
        var times = Count(given, "times") ?? int.MaxValue;
        rule.After(Count(given, "after") ?? 0)
            .Times(times > 0 ? times : throw new JsonException("times must be 1 or more"));
        var (delayMs, error) = (Count(given, "delayMs"), given["answer"]);
        bool[] endings = [error is not null, IsOn(given, "loseRequest"), IsOn(given, "loseResponse")];
        if (endings.Count(static it => it) > 1)
        {
            throw new JsonException("give only one of answer, loseRequest and loseResponse");
        }
        if (!endings.Contains(true) && delayMs is null)
        {
            throw new JsonException($"the rule has no effect; give one of {string.Join(", ", Effects)}");
        }
        rule.Delay(TimeSpan.FromMilliseconds(delayMs ?? 0));
        rule = error is null
            ? rule
            : rule.Answer(Named<ErrorCode>(error, "answer must name an error, such as NOT_ENOUGH_REPLICAS"));
        rule = IsOn(given, "loseRequest") ? rule.LoseRequest() : rule;
        return IsOn(given, "loseResponse") ? rule.LoseResponse() : rule;
    }

    private (int Status, JsonNode Body) Route(string method, string path, string text)
    {
        try
        {
            lock (_known)
            {
                return (method, path.Trim('/').Split('/')) switch
                {
                    ("POST", ["faults"]) => (StatusCodes.Status201Created, Add(Parse(text, Members))),
                    ("GET" or "DELETE", ["faults"]) => (StatusCodes.Status200OK, ShowAll(method)),
                    ("GET" or "DELETE", ["faults", var name]) =>
                        int.TryParse(name, CultureInfo.InvariantCulture, out var id) && _known.ContainsKey(id)
                            ? (StatusCodes.Status200OK, Show(id, method))
                            : Error(StatusCodes.Status404NotFound, $"there is no rule {name}"),
                    ("POST", ["disconnect"]) =>
                        (StatusCodes.Status200OK, Disconnect(Parse(text, ["clientId"]))),
                    _ => Error(
                        StatusCodes.Status404NotFound,
                        "use POST, GET or DELETE /faults, GET or DELETE /faults/ID, or POST /disconnect"),
                };
            }
        }
        catch (Exception error) when (error is JsonException or TestClusterException or ArgumentException)
        {
            return Error(
                StatusCodes.Status400BadRequest,
                error.Message.Replace(nameof(RequestRule.FromClient), "clientId"));
        }
    }

    private JsonObject Add(JsonObject given)
    {
        var rule = rules.Add(RuleOf(given));
        _known[++_lastId] = (given, rule);
        return Show(_lastId, "GET");
    }

    /// <summary>
    /// Returns a rule with the number of requests that it has hit. DELETE also ends the rule.
    /// </summary>
    private JsonObject Show(int id, string method)
    {
        var (given, rule) = _known[id];
        if (method == "DELETE")
        {
            rule.Remove();
            _known.Remove(id);
        }
        var shown = given.DeepClone().AsObject();
        shown.Insert(0, "id", id);
        shown["count"] = rule.Count;
        return shown;
    }

    private JsonArray ShowAll(string method) => [.. _known.Keys.ToList().Select(id => Show(id, method))];

    private JsonObject Disconnect(JsonObject given) =>
        new() { ["count"] = disconnect(Text(given, "clientId") ?? throw new JsonException("give clientId")) };
}
