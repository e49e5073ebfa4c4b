using System;
using System.Buffers.Text;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Testbed.Net;

/// <summary>
/// The parts of a JWT (RFC 7519), not yet verified. Microsoft's parser is not used, because it accepts
/// repeated claims and times in strings, and rejects unusual forms of claims that no rule reads.
/// </summary>
internal sealed record BearerToken(JsonNode Header, JsonNode Claims, byte[] Signed, byte[] Signature)
{
    private const double SecondsMax = 253_402_300_799;    // the end of the year 9999

    public string? Algorithm => Text(Header["alg"]);

    /// <summary>Returns null unless the text is a JWT without encryption or repeated names.</summary>
    public static BearerToken? Parse(string text)
    {
        try
        {
            return text.Split('.', 4) is [var header, var claims, var signature]
                ? new(Decode(header), Decode(claims), Encoding.UTF8.GetBytes($"{header}.{claims}"),
                    Base64Url.DecodeFromChars(signature))
                : null;
        }
        catch (Exception error) when (
            error is FormatException or JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    /// <summary>Returns null unless the value is a string of valid Unicode.</summary>
    public static string? Text(JsonNode? value)
    {
        try
        {
            return value?.GetValueKind() == JsonValueKind.String ? (string?)value : null;
        }
        catch (InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Returns a claim that is a string or a list. An item that is no string is null.</summary>
    public string?[] Texts(string claim) => Claims[claim] switch
    {
        null => [],
        JsonArray items => [.. items.Select(Text)],
        var single => [Text(single)],
    };

    /// <summary>Returns a time in Unix milliseconds; null if the claim is missing or no number.</summary>
    public long? TimeMs(string claim) =>
        Claims[claim] is JsonValue value && value.TryGetValue(out double seconds)
        ? (long)(Math.Clamp(seconds, 0, SecondsMax) * 1000)
        : null;

    /// <summary>Some clients write unsigned tokens in the standard alphabet of Base64.</summary>
    private static JsonObject Decode(string part) =>
        JsonNode.Parse(
            Base64Url.DecodeFromChars(part.Replace('+', '-').Replace('/', '_')),
            documentOptions: new() { AllowDuplicateProperties = false }) is JsonObject { Count: > 0 } members
            ? members
            : throw new JsonException();
}
