using System.Collections.Generic;
using System.Linq;
using System.Text.Json;

namespace Testbed.Testing.Simulation.Capture;

/// <summary>
/// Turns the JSON text of an outbox into a struct. As in Debezium, nulls and empty arrays get lost, and the
/// text stays if an array mixes types. A payload that is an array keeps its text too, but gets the schema of
/// an array. Only a converter that ignores schemas can write that.
/// </summary>
internal sealed class JsonExpansion
{
    private readonly bool _keepsNulls;

    public JsonExpansion(ConnectSettings settings)
    {
        _keepsNulls =
            settings.OneOf("table.json.payload.null.behavior", "ignore", "optional_bytes") != "ignore";
        settings.OneOf("table.json.payload.empty.array.behavior", "ignore");
        settings.OneOf("field.name.adjustment.mode", "none");
    }

    public ConnectValue? TryExpand(string name, ConnectValue payload)
    {
        if (payload.Content is not (string and ['{' or '[', ..] and var text))
        {
            return null;
        }
        ConnectSchema? schema;
        JsonElement root;
        try
        {
            root = JsonElement.Parse(text);
            schema = SchemaOf(name, root);
        }
        catch (JsonException)
        {
            return null;
        }
        return schema?.Of(schema.Items is null ? ContentOf(root, schema) : text);
    }

    private static string TypeOf(JsonElement node) => node.ValueKind switch
    {
        JsonValueKind.Object => "struct",
        JsonValueKind.Array => "array",
        JsonValueKind.String => "string",
        JsonValueKind.Number when node.TryGetInt32(out _) => "int32",
        JsonValueKind.Number => node.TryGetInt64(out _) ? "int64" : "double",
        JsonValueKind.True or JsonValueKind.False => "boolean",
        _ => "bytes",
    };

    private static object? ContentOf(JsonElement node, ConnectSchema schema) => TypeOf(node) switch
    {
        "bytes" => null,
        var type when type != schema.Type => throw new ConnectorException(
            $"The objects in an array of the payload have a member of both {schema.Type} and {type}. Give it "
            + "one type, or turn table.expand.json.payload off."),
        "struct" => schema.Fields!
            .Select(one => node.TryGetProperty(one.Name, out var part) ? ContentOf(part, one.Schema) : null)
            .ToArray(),
        "array" => node.EnumerateArray().Select(one => ContentOf(one, schema.Items!)).ToArray(),
        "string" => node.GetString(),
        "boolean" => node.GetBoolean(),
        "double" => node.GetDouble(),
        _ => node.GetInt64(),
    };

    private ConnectSchema? SchemaOf(string? name, JsonElement node) => TypeOf(node) switch
    {
        "struct" => StructOf(name, [node]),
        "array" when node.GetArrayLength() == 0 => null,
        "array" => ConnectSchema.ArrayOf(ItemsOf(name, node)).Optional(),
        "bytes" when !_keepsNulls => null,
        var type => new ConnectSchema(type).Optional(),
    };

    private ConnectSchema ItemsOf(string? name, JsonElement array)
    {
        var items = array.EnumerateArray().Where(static one => one.ValueKind != JsonValueKind.Null).ToList();
        return items.Select(TypeOf).Distinct().ToList() switch
        {
            ["struct"] => StructOf(name, items),
            [] or [_] when SchemaOf(null, items.FirstOrDefault()) is { } schema => schema,
            _ => throw new JsonException("The items of an array have no common type."),
        };
    }

    /// <summary>Has the members of all objects. A value decides a member's type before a null does.</summary>
    private ConnectSchema StructOf(string? name, List<JsonElement> objects)
    {
        var fields =
            from member in objects.SelectMany(static one => one.EnumerateObject())
            let schema = SchemaOf(name is null ? member.Name : $"{name}.{member.Name}", member.Value)
            where schema is not null
            group schema by member.Name into same
            select (same.Key, same.MinBy(static one => one.Type == "bytes"));
        return ConnectSchema.Struct(name, fields).Optional();
    }
}
