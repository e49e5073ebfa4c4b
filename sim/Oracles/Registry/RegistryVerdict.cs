using System;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>The right response to a request in one state of the registry.</summary>
/// <param name="Error">Null for a success.</param>
/// <param name="Body">A string stands for a body that is no JSON. Messages are only counted.</param>
/// <param name="Next">The state after the request's records; null if it must write none.</param>
internal sealed record RegistryVerdict(RestError? Error, JsonNode? Body, ModelRegistry? Next)
{
    /// <summary>Whether a broker may also give this response during an outage of the topic.</summary>
    public bool MayBeStale { get; init; }

    public static bool IsInDoubt(RegistryResponse response) =>
        response.Status >= 300 && response.Body.Contains("may still take effect", StringComparison.Ordinal);

    public static RestError? ErrorOf(RegistryResponse response) =>
        response.Status < 300 ? null : (RestError)(int)JsonNode.Parse(response.Body)!["error_code"]!;

    public bool Fits(RegistryResponse response)
    {
        if (Error is { } error)
        {
            return ErrorOf(response) == error && $"{(int)error}"[..3] == $"{response.Status}";
        }
        if (Body!.GetValueKind() == JsonValueKind.String)
        {
            return response == new RegistryResponse((string?)Body is "" ? 204 : 200, (string)Body!);
        }
        return response.Status == 200
            && JsonNode.DeepEquals(Body, Comparable(JsonNode.Parse(response.Body)!));
    }

    public override string ToString() => Error is { } error ? $"error {(int)error}" : Body!.ToJsonString();

    private static JsonNode Comparable(JsonNode told)
    {
        foreach (var item in (told as JsonArray)?.OfType<JsonObject>() ?? new[] { told }.OfType<JsonObject>())
        {
            item.Remove("ts");
            if (item["messages"] is JsonArray messages)
            {
                item["messages"] = messages.Count;
            }
        }
        return told;
    }
}
