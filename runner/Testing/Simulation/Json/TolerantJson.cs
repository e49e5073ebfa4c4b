using System;
using System.Buffers;
using System.Collections;
using System.Linq;
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Testbed.Testing.Simulation.Json;

/// <summary>
/// Reads JSON as any service may have written it. First rewrites its names, enums and quoted values to the
/// form that System.Text.Json expects for the type.
/// </summary>
internal sealed record TolerantJson
{
    private readonly JsonSerializerOptions _options;

    /// <param name="given">The options with the converters to use.</param>
    public TolerantJson(JsonSerializerOptions given)
    {
        var resolver = given.TypeInfoResolver ?? new DefaultJsonTypeInfoResolver();
        _options = new(given)
        {
            IncludeFields = true,
            NumberHandling = given.NumberHandling | JsonNumberHandling.AllowReadingFromString
                | JsonNumberHandling.AllowNamedFloatingPointLiterals,
            TypeInfoResolver = resolver.WithAddedModifier(AddHiddenSetters),
        };
        _options.MakeReadOnly();
    }

    /// <summary>If true, an object fails if none of its names is a member of its type.</summary>
    public bool RefusesUnmatched { get; init; }

    /// <summary>Learns which members the objects have; null if nobody asks.</summary>
    public ReadMembers? Members { get; init; }

    /// <exception cref="JsonException">The data is no JSON for that type.</exception>
    public T Read<T>(ReadOnlySpan<byte> data)
    {
        var mark = Encoding.UTF8.Preamble;
        var element = Parse(data.StartsWith(mark) ? data[mark.Length..] : data, Describe(typeof(T)));
        var rewritten = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(rewritten))
        {
            Rewrite(element, typeof(T), writer);
        }
        return JsonSerializer.Deserialize<T>(rewritten.WrittenSpan, _options)!;
    }

    /// <summary>Services often write an id, a time or an enum without quotes, above all as a key.</summary>
    private static JsonElement Parse(ReadOnlySpan<byte> data, JsonTypeInfo type)
    {
        try
        {
            return JsonSerializer.Deserialize<JsonElement>(data, JsonSerializerOptions.Default);
        }
        catch (JsonException) when (type is { Kind: JsonTypeInfoKind.None, Type.IsValueType: true }
            && type.Type != typeof(JsonElement))
        {
            return JsonSerializer.SerializeToElement(Encoding.UTF8.GetString(data));
        }
    }

    private JsonTypeInfo Describe(Type type) =>
        _options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);

    private void Rewrite(JsonElement element, Type wanted, Utf8JsonWriter writer)
    {
        var type = Describe(wanted);
        switch (element.ValueKind, type.Kind)
        {
            case (JsonValueKind.Object, JsonTypeInfoKind.Object):
                RewriteMembers(element, type, writer);
                break;
            case (JsonValueKind.Object, JsonTypeInfoKind.Dictionary):
                writer.WriteStartObject();
                foreach (var entry in element.EnumerateObject())
                {
                    writer.WritePropertyName(entry.Name);
                    Rewrite(entry.Value, type.ElementType!, writer);
                }
                writer.WriteEndObject();
                break;
            case (JsonValueKind.Array, JsonTypeInfoKind.Enumerable):
                writer.WriteStartArray();
                element.EnumerateArray().ToList().ForEach(item => Rewrite(item, type.ElementType!, writer));
                writer.WriteEndArray();
                break;
            case var _ when ValueOf(element, type.Type) is { } value:
                JsonSerializer.Serialize(writer, value, type);
                break;
            default:
                writer.WriteRawValue(element.GetRawText());
                break;
        }
    }

    private void RewriteMembers(JsonElement element, JsonTypeInfo declared, Utf8JsonWriter writer)
    {
        var type = DerivedType(element, declared) ?? declared;
        var names = element.EnumerateObject().Select(static one => one.Name)
            .Where(name => name != declared.PolymorphismOptions?.TypeDiscriminatorPropertyName)
            .ToList();
        var members = JsonNames.Match(names, type);
        if (members.Count == 0 && RefusesUnmatched)
        {
            JsonNames.RefuseUnmatched(names, type);
        }
        Members?.OnObject(type, members.Values);
        writer.WriteStartObject();
        foreach (var given in element.EnumerateObject())
        {
            members.TryGetValue(given.Name, out var member);
            writer.WritePropertyName(member?.Name ?? given.Name);
            var isRead = member is { Set: not null } or { AssociatedParameter: not null };
            Rewrite(
                given.Value,
                isRead && member!.CustomConverter is null ? member.PropertyType : typeof(JsonElement),
                writer);
        }
        writer.WriteEndObject();
    }

    private JsonTypeInfo? DerivedType(JsonElement element, JsonTypeInfo declared) =>
        declared.PolymorphismOptions is { } family
        && element.TryGetProperty(family.TypeDiscriminatorPropertyName, out var mark)
            ? family.DerivedTypes.Where(one => $"{one.TypeDiscriminator}" == $"{mark}")
                .Select(one => Describe(one.DerivedType))
                .FirstOrDefault()
            : null;

    /// <summary>Returns a value that System.Text.Json would refuse in this form; else null.</summary>
    private static object? ValueOf(JsonElement element, Type type) => element.ValueKind switch
    {
        JsonValueKind.String when type.IsEnum => JsonNames.EnumValue(element.GetString()!, type),
        JsonValueKind.String when type == typeof(bool) =>
            bool.TryParse(element.GetString(), out var flag) ? flag : null,
        JsonValueKind.Number when type == typeof(string) => element.GetRawText(),
        _ => null,
    };

    /// <summary>
    /// System.Text.Json writes a property without a public setter, but silently skips it when reading.
    /// </summary>
    private static void AddHiddenSetters(JsonTypeInfo type)
    {
        foreach (var member in type.Kind == JsonTypeInfoKind.Object ? type.Properties : [])
        {
            if (member is { Get: not null, Set: null, AttributeProvider: PropertyInfo property }
                && CanBeCreated(member.PropertyType))
            {
                var field = property.DeclaringType!.GetField(
                    $"<{property.Name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic);
                member.Set = property.CanWrite ? property.SetValue : field is null ? null : field.SetValue;
            }
        }
    }

    private static bool CanBeCreated(Type type) =>
        !type.IsAbstract || type.IsAssignableTo(typeof(IEnumerable));
}
