using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Testbed.Sim.Plans;

/// <summary>Builds the error message for a plan that cannot be parsed, with a 1-based line number.</summary>
internal static class PlanMistake
{
    private static ImmutableArray<string> LocationMarkers { get; } =
        [" Path: ", " LineNumber: "];

    /// <param name="text">The plan's text.</param>
    /// <param name="refusal">The serializer's exception.</param>
    /// <param name="options">The options that the plan was read with.</param>
    public static string Explain(string text, Exception refusal, JsonSerializerOptions options)
    {
        if (TryParse(text) is { } plan)
        {
            options.MakeReadOnly(populateMissingResolver: true);    // GetTypeInfo needs the resolver
            var check = new FieldCheck(options);
            if (check.Find(plan, typeof(Plan)) is { } mistake)
            {
                return $"line {LineOf(text, check.Steps, options)}: {JsonPath(check.Steps)} {mistake}.";
            }
        }
        var words = refusal.Message;
        foreach (var location in LocationMarkers)
        {
            var end = words.IndexOf(location, StringComparison.Ordinal);
            words = end < 0 ? words : words[..end];
        }
        return refusal is JsonException { LineNumber: { } line } ? $"line {line + 1}: {words}" : words;
    }

    /// <summary>Returns null if the text is not valid JSON.</summary>
    private static JsonNode? TryParse(string text)
    {
        try
        {
            return PlanText.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Formats a JSON path, such as clients[0].codec.</summary>
    private static string JsonPath(IReadOnlyList<string> steps)
    {
        var location = new StringBuilder();
        foreach (var step in steps)
        {
            var isPosition = step is [>= '0' and <= '9', ..];
            location.Append(isPosition ? $"[{step}]" : location.Length == 0 ? step : $".{step}");
        }
        return location.Length == 0 ? "the plan" : location.ToString();
    }

    /// <summary>Returns the line on which the value at this JSON path starts.</summary>
    private static int LineOf(string text, IReadOnlyList<string> steps, JsonSerializerOptions options)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions
        {
            AllowTrailingCommas = options.AllowTrailingCommas,
            CommentHandling = options.ReadCommentHandling,
        });
        reader.Read();
        foreach (var step in steps)
        {
            Enter(ref reader, step);
        }
        return 1 + bytes.AsSpan(0, (int)reader.TokenStartIndex).Count((byte)'\n');
    }

    /// <summary>Advances the reader from the start of an object or list to the given child value.</summary>
    private static void Enter(ref Utf8JsonReader reader, string step)
    {
        var isList = reader.TokenType == JsonTokenType.StartArray;
        for (var index = 0; reader.Read() && reader.TokenType != JsonTokenType.EndObject; index++)
        {
            var isFound = isList ? $"{index}" == step : reader.GetString() == step;
            if (!isList)
            {
                reader.Read();
            }
            if (isFound)
            {
                return;
            }
            reader.Skip();
        }
    }
}
