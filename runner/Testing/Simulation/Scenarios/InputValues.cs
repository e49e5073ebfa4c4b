using System;
using System.Buffers.Text;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace Testbed.Testing.Simulation.Scenarios;

/// <summary>Writes the arguments of a test as JSON, and reads them without their generators.</summary>
internal static class InputValues
{
    /// <summary>Begins a recipe that has the values themselves, in Base64.</summary>
    public const char Mark = '=';

    private static readonly JsonSerializerOptions Style = new()
    {
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        Converters = { new JsonStringEnumConverter() },
    };

    public static string RecipeOf(JsonObject values) =>
        Mark + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(values.ToJsonString()));

    /// <summary>Returns null if a value would not come back from JSON as it is.</summary>
    public static JsonObject? ToJson(IEnumerable<(ParameterInfo Parameter, object? Value)> arguments)
    {
        try
        {
            JsonObject all = [];
            foreach (var (parameter, value) in arguments)
            {
                var json = all[parameter.Name!] = Write(value, parameter.ParameterType);
                var copy = Read(json, parameter.ParameterType);
                if (!JsonNode.DeepEquals(json, Write(copy, parameter.ParameterType))
                    || !IsSame(value, copy))
                {
                    return null;
                }
            }
            return all;
        }
        catch (Exception error) when (IsOfJson(error))
        {
            return null;
        }
    }

    /// <summary>Returns the value of a parameter from a recipe that begins with <see cref="Mark"/>.</summary>
    /// <exception cref="FormatException">The recipe has no value of this name and type.</exception>
    public static object? Of(string recipe, ParameterInfo parameter)
    {
        try
        {
            var values = JsonNode.Parse(Base64Url.DecodeFromChars(recipe.AsSpan(1)))!.AsObject();
            return values.TryGetPropertyValue(parameter.Name!, out var json)
                ? Read(json, parameter.ParameterType)
                : throw new FormatException();
        }
        catch (Exception error) when (IsOfJson(error))
        {
            throw new FormatException(error.Message, error);
        }
    }

    private static bool IsOfJson(Exception error) =>
        error is JsonException or NotSupportedException or InvalidOperationException or ArgumentException;

    /// <summary>JSON drops hidden fields and subclasses without a word.</summary>
    private static bool IsSame(object? one, object? other, int depth = 0)
    {
        const int DepthMax = 16;
        const BindingFlags Fields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        return (one, other) switch
        {
            (null or string, _) or (_, null) => Equals(one, other),
            (IEnumerable first, IEnumerable second) =>
                first.Cast<object?>().ToList() is var items && second.Cast<object?>().ToList() is var copies
                && items.Count == copies.Count
                && items.Zip(copies).All(it => IsSame(it.First, it.Second, depth)),
            _ when one.Equals(other) => true,
            _ => one.GetType() == other.GetType() && !one.GetType().IsPrimitive && depth < DepthMax
                && one.GetType().GetFields(Fields)
                    .All(field => IsSame(field.GetValue(one), field.GetValue(other), depth + 1)),
        };
    }

    private static JsonNode? Write(object? value, Type type) =>
        JsonSerializer.SerializeToNode(value, type, Style);

    private static object? Read(JsonNode? json, Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Distinct<>)
            ? type.GetConstructors(BindingFlags.Instance | BindingFlags.NonPublic)[0]
                .Invoke([json.Deserialize(type.GenericTypeArguments[0].MakeArrayType(), Style)])
            : json.Deserialize(type, Style);
}
