using System;
using System.Collections;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Testbed.Schemas;
using static Testbed.Testing.Simulation.Json.JsonNames;

namespace Testbed.Testing.Simulation.Registry;

/// <summary>
/// Converts between a test's plain objects and the JSON of a schema. Names match without regard to case and
/// punctuation, so OrderId is also orderId and order_id.
/// </summary>
internal static class ObjectJson
{
    private const int DepthMax = 200;

    private static readonly JsonSerializerOptions Options = new()
    {
        IncludeFields = true,
        NumberHandling =
            JsonNumberHandling.AllowNamedFloatingPointLiterals | JsonNumberHandling.AllowReadingFromString,
        Converters = { new JsonStringEnumConverter() },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    static ObjectJson() => Options.MakeReadOnly();

    public static string Write(object value, ValueShape shape) => ToSchema(value, shape, 0)!.ToJsonString();

    public static T Read<T>(string json, ValueShape shape) =>
        ToType(JsonNode.Parse(json), typeof(T), shape).Deserialize<T>(Options)!;

    private static JsonNode? ToSchema(object? value, ValueShape shape, int depth) => value switch
    {
        null => null,
        _ when depth > DepthMax => throw new SchemaCodecException("it contains itself, or is too deep"),
        byte[] bytes when Choices(shape).Any(static it => it.IsLatin1) => Encoding.Latin1.GetString(bytes),
        Enum member => Symbol(member, shape),
        _ when Choices(shape).Select(static it => it.Time).OfType<string>().FirstOrDefault() is { } time
            && SinceOrigin(value) is { } since && AvroTimes.FormatTruncated(time, since) is { } text => text,
        _ => Composite(value, shape, depth + 1),
    };

    private static JsonNode? Composite(object value, ValueShape shape, int depth)
    {
        var type = Options.GetTypeInfo(value.GetType());
        var items = Choices(shape).Select(static it => it.Items())
            .FirstOrDefault(static it => it != ValueShape.Any, ValueShape.Any);
        return (type.Kind, value) switch
        {
            (JsonTypeInfoKind.Object, _) => Record(value, type, shape, depth),
            (JsonTypeInfoKind.Dictionary, IDictionary map) => new JsonObject(map.Keys.Cast<object>().Select(
                key => KeyValuePair.Create($"{key}", ToSchema(map[key], items, depth)))),
            (JsonTypeInfoKind.Enumerable, IEnumerable list) =>
                new JsonArray([.. list.Cast<object?>().Select(it => ToSchema(it, items, depth))]),
            _ => JsonSerializer.SerializeToNode(value, type),
        };
    }

    private static JsonObject Record(object value, JsonTypeInfo type, ValueShape shape, int depth)
    {
        var members = type.Properties.Where(static it => it.Get is not null).ToList();
        var (branch, best) = shape.Branches.DefaultIfEmpty((Name: "", Shape: shape)).MaxBy(it => (
            members.Count(member => it.Shape.Fields.Any(field => IsLike(field.Name, member.Name))),
            IsLike(it.Name.Split('.')[^1], type.Type.Name)));
        var record = new JsonObject();
        foreach (var member in members)
        {
            var (name, field) = FieldFor(member.Name, best.Fields);
            if (member.Get!(value) is var content && (content is not null || !field.OmitsNull))
            {
                record[name] = ToSchema(content, field, depth);
            }
        }
        return branch is "" ? record : new JsonObject { [branch] = record };
    }

    private static JsonNode Symbol(Enum member, ValueShape shape) =>
        Choices(shape).Any(static it => it.IsText || it.Symbols.Any())
            ? Choices(shape).SelectMany(static it => it.Symbols)
                .FirstOrDefault(symbol => IsSymbol(symbol, $"{member}", shape), $"{member}")
            : (JsonNode)Convert.ToInt64(member, CultureInfo.InvariantCulture);

    /// <summary>A DateTime without a kind counts as UTC, as all clocks of a simulation do.</summary>
    private static TimeSpan? SinceOrigin(object value) => value switch
    {
        DateTime { Kind: DateTimeKind.Local } time => time.ToUniversalTime() - DateTime.UnixEpoch,
        DateTime time => time - DateTime.UnixEpoch,
        DateTimeOffset time => time - DateTimeOffset.UnixEpoch,
        TimeOnly time => time.ToTimeSpan(),
        _ => value as TimeSpan?,
    };

    /// <summary>Returns the JSON from which System.Text.Json reads the type.</summary>
    private static JsonNode? ToType(JsonNode? node, Type type, ValueShape shape)
    {
        if (shape.Branches.Any() && node is JsonObject { Count: 1 } wrapped)
        {
            return ToType(wrapped[0], type, FieldFor(wrapped.GetAt(0).Key, shape.Branches).Shape);
        }
        var target = Options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);
        return (node, target) switch
        {
            (JsonObject record, { Kind: JsonTypeInfoKind.Object }) => Members(record, target, shape),
            (JsonObject map, { ElementType: { } item }) => new JsonObject(
                map.Select(it => KeyValuePair.Create(it.Key, ToType(it.Value, item, shape.Items())))),
            (JsonArray list, { ElementType: { } item }) =>
                new JsonArray([.. list.Select(it => ToType(it, item, shape.Items()))]),
            _ when node?.GetValueKind() == JsonValueKind.String => FromText($"{node}", target.Type, shape),
            _ => node?.DeepClone(),
        };
    }

    private static JsonObject Members(JsonObject record, JsonTypeInfo type, ValueShape shape)
    {
        var fields = shape.Fields.Concat(record.Select(static it => (it.Key, ValueShape.Any))).ToList();
        var members = new JsonObject();
        foreach (var member in type.Properties)
        {
            var (name, field) = FieldFor(member.Name, fields);
            if (record.ContainsKey(name) || field.WhenAbsent is not null)
            {
                var content = record[name] ?? JsonNode.Parse(field.WhenAbsent ?? "null");
                members[member.Name] = ToType(content, member.PropertyType, field);
            }
        }
        if (members.Count == 0)
        {
            RefuseUnmatched(record.Select(static it => it.Key), type);
        }
        return members;
    }

    private static JsonNode FromText(string text, Type type, ValueShape shape) => shape switch
    {
        _ when type.IsEnum => Enum.GetNames(type).FirstOrDefault(name => IsSymbol(text, name, shape), text),
        { IsLatin1: true } when type == typeof(byte[]) =>
            Convert.ToBase64String(Encoding.Latin1.GetBytes(text)),
        { Time: { } time } when type.IsPrimitive =>
            AvroTimes.Parse(time, JsonSerializer.SerializeToElement(text), FieldPath.Root),
        _ => text,
    };

    private static IEnumerable<ValueShape> Choices(ValueShape shape) =>
        shape.Branches.Select(static it => it.Shape).DefaultIfEmpty(shape);

    private static (string Name, ValueShape Shape) FieldFor(
        string name, IEnumerable<(string Name, ValueShape Shape)> fields) => fields
        .Where(it => IsLike(it.Name, name))
        .OrderBy(it => it.Name != name)
        .FirstOrDefault((name, ValueShape.Any));

    private static bool IsSymbol(string symbol, string member, ValueShape shape) =>
        IsLike(symbol, member) || IsLike(symbol, shape.SymbolPrefix + member);
}
