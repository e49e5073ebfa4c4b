using System.Collections.Immutable;
using System.Linq;
using System.Text.Json.Nodes;
using Testbed.Node.Registry;

namespace Testbed.Sim.Oracles;

/// <summary>The schema that an id names. Empty metadata differs from none, which is null.</summary>
internal sealed class ModelDefinition(
    string text, ImmutableArray<ModelReference> references, ModelMetadata? metadata)
{
    public string Text => text;

    public ImmutableArray<ModelReference> References => references;

    public ModelMetadata? Metadata => metadata;

    public string Guid => field ??= Hash();

    public bool HasTextOf(ModelDefinition other) =>
        text == other.Text && references.SequenceEqual(other.References);

    public override string ToString() => $"'{text}' [{string.Join(", ", references)}] {metadata}";

    private string Hash()
    {
        var stored = references.Select(static it => new StoredReference(it.Name, it.Subject, it.Version));
        var content = new SchemaContent(SchemaContent.Avro, text, [.. stored]);
        return ConfluentGuid.Of(content with { Metadata = metadata?.ToString() }).ToString();
    }
}

/// <summary>The version of a subject that a schema uses under a name.</summary>
internal sealed record ModelReference(string Name, string Subject, int Version)
{
    public JsonObject ToJson() => new() { ["name"] = Name, ["subject"] = Subject, ["version"] = Version };

    public override string ToString() => $"{Name}={Subject}/{Version}";
}
