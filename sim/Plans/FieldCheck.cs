using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>
/// Explains why the JSON serializer rejected a plan: which field is wrong and which values are allowed. It
/// runs only after a rejection and may fail to find the cause.
/// </summary>
/// <param name="options">The options that the plan was read with.</param>
internal sealed class FieldCheck(JsonSerializerOptions options)
{
    private readonly List<string> _steps = [];

    /// <summary>The path from the root to the first error, as property names and list indexes.</summary>
    public IReadOnlyList<string> Steps => _steps;

    /// <summary>Describes the first error; null if none is found.</summary>
    public string? Find(JsonNode? value, Type type) => value switch
    {
        JsonObject fields when IsObject(type) => InObject(fields, type),
        JsonObject fields when IsDictionary(type) => FindIn(
            fields.Select(field => KeyValuePair.Create(field.Key, field.Value)), type),
        JsonArray list when IsList(type) => FindIn(
            list.Select(static (item, index) => KeyValuePair.Create($"{index}", item)), type),
        _ => ProblemOf(value, type),
    };

    /// <summary>Checks the elements of a list or dictionary against its last generic type argument.</summary>
    private string? FindIn(IEnumerable<KeyValuePair<string, JsonNode?>> items, Type type)
    {
        foreach (var (step, item) in items)
        {
            if (FindAt(step, item, type.GetGenericArguments()[^1]) is { } mistake)
            {
                return mistake;
            }
        }
        return null;
    }

    /// <summary>Checks a child value. After an error, <see cref="Steps"/> keeps the path to it.</summary>
    private string? FindAt(string step, JsonNode? value, Type type)
    {
        _steps.Add(step);
        var mistake = Find(value, type);
        if (mistake is null)
        {
            _steps.RemoveAt(_steps.Count - 1);
        }
        return mistake;
    }

    private string? InObject(JsonObject fields, Type type)
    {
        var kinds = KindsOf(type);
        var kind = fields[FaultConverter.Kind]?.ToString() ?? "";
        if (kinds.Count > 0 && !kinds.ContainsKey(kind))
        {
            return $"has no kind '{kind}'; there are {string.Join(", ", kinds.Keys)}";
        }
        var known = options.GetTypeInfo(kinds.GetValueOrDefault(kind, type)).Properties
            .Where(static property => property.Set is not null).ToList();
        foreach (var (name, value) in fields)
        {
            var property = known.Find(property => property.Name == name);
            if (property is null && (kinds.Count == 0 || name != FaultConverter.Kind))
            {
                _steps.Add(name);
                return $"is unknown; there are {string.Join(", ", known.Select(static one => one.Name))}";
            }
            var isLeftOut = value is null && property?.IsSetNullable != false;
            if (!isLeftOut && property is not null
                && FindAt(name, value, property.PropertyType) is { } mistake)
            {
                return mistake;
            }
        }
        var missing = known.Find(property => IsNeeded(property) && !fields.ContainsKey(property.Name));
        return missing is null ? null : $"has no {missing.Name}, which it needs";
    }

    /// <summary>
    /// Returns the derived types by their "kind" value; empty if the type is not polymorphic.
    /// </summary>
    private SortedDictionary<string, Type> KindsOf(Type type)
    {
        IEnumerable<KeyValuePair<string, Type>> kinds = type == typeof(Fault)
            ? FaultKinds.All.Select(static kind => KeyValuePair.Create(kind.Name, kind.Type))
            : (options.GetTypeInfo(type).PolymorphismOptions?.DerivedTypes ?? [])
                .Select(static one => KeyValuePair.Create($"{one.TypeDiscriminator}", one.DerivedType));
        return new SortedDictionary<string, Type>(kinds.ToDictionary(), StringComparer.Ordinal);
    }

    private static bool IsNeeded(JsonPropertyInfo property) =>
        property.IsRequired || property.AssociatedParameter is { HasDefaultValue: false };

    private string? ProblemOf(JsonNode? value, Type type)
    {
        if (type.IsEnum)
        {
            var names = Enum.GetNames(type).Select(JsonNamingPolicy.KebabCaseLower.ConvertName).ToList();
            return value?.GetValueKind() == JsonValueKind.String && names.Contains(value.ToString())
                ? null
                : $"is {Text(value)}, which is none of {string.Join(", ", names)}";
        }
        try
        {
            var read = value.Deserialize(type, options);
            return read is null ? $"is null, and needs {Words(type)}" : null;
        }
        catch (JsonException)
        {
            return $"is {Text(value)}, and needs {Words(type)}";
        }
    }

    private static string Text(JsonNode? value) => value?.ToJsonString() ?? "null";

    private static string Words(Type type) => (Nullable.GetUnderlyingType(type) ?? type) switch
    {
        var one when one == typeof(string) => "a text in quotes",
        var one when one == typeof(bool) => "true or false",
        var one when one == typeof(int) => $"a whole number up to {int.MaxValue}",
        var one when one == typeof(long) => $"a whole number up to {long.MaxValue}",
        var one when one == typeof(ulong) => $"a whole number from 0 to {ulong.MaxValue}",
        var one when IsList(one) => "a list in [ ]",
        _ => "an object in { }",
    };

    private bool IsObject(Type type) =>
        type == typeof(Fault) || options.GetTypeInfo(type).Kind == JsonTypeInfoKind.Object;

    private bool IsDictionary(Type type) => options.GetTypeInfo(type).Kind == JsonTypeInfoKind.Dictionary;

    private static bool IsList(Type type) =>
        type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlyList<>);
}
