using System.Collections.Immutable;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Sim.Oracles;

/// <summary>The metadata of a <see cref="ModelSchema"/>. Each path has one tag.</summary>
internal sealed class ModelMetadata(ImmutableSortedDictionary<string, string> entries)
{
    public const string VersionProperty = "confluent:version";

    // The first letter of an entry's key gives its kind.
    private const char Tag = 'a';
    private const char Property = 'b';
    private const char Sensitive = 'c';

    private readonly ImmutableSortedDictionary<string, string> _entries = entries;

    public bool IsEmpty => _entries.IsEmpty;

    public string? this[string property] => _entries.Find(Property + property);

    /// <summary>Returns empty metadata for null.</summary>
    public static ModelMetadata Of(JsonNode? json)
    {
        var all = TextOrder.Empty<string>().ToBuilder();
        foreach (var (path, tags) in json?["tags"]?.AsObject() ?? [])
        {
            all[Tag + path] = (string)tags![0]!;
        }
        foreach (var (name, value) in json?["properties"]?.AsObject() ?? [])
        {
            all[Property + name] = (string)value!;
        }
        foreach (var name in json?["sensitive"]?.AsArray() ?? [])
        {
            all[Sensitive + (string)name!] = "";
        }
        return new(all.ToImmutable());
    }

    public ModelMetadata Below(ModelMetadata? other) =>
        other is null ? this : new(_entries.SetItems(other._entries));

    public ModelMetadata Numbered(int version) =>
        new(_entries.SetItem(Property + VersionProperty, $"{version}"));

    /// <summary>Compares all but the number of the version.</summary>
    public bool IsLike(ModelMetadata? other) =>
        Numbered(0)._entries.SequenceEqual((other ?? Of(null)).Numbered(0)._entries);

    public JsonObject ToJson()
    {
        var json = new JsonObject();
        foreach (var (key, value) in _entries)
        {
            switch (key[0])
            {
                case Tag:
                    (json["tags"] ??= new JsonObject())[key[1..]] = new JsonArray(JsonValue.Create(value));
                    break;
                case Property:
                    (json["properties"] ??= new JsonObject())[key[1..]] = value;
                    break;
                default:
                    (json["sensitive"] ??= new JsonArray()).AsArray().Add((JsonNode)key[1..]);
                    break;
            }
        }
        return json;
    }

    public override string ToString() => ToJson().ToJsonString();
}
