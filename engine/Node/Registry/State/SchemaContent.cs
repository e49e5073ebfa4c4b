using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Testbed.Client;

namespace Testbed.Node.Registry;

/// <summary>The schema that an id names, without a subject and a version.</summary>
internal sealed record SchemaContent(string Type, string Text, IReadOnlyList<StoredReference> References)
{
    /// <summary>The type of a schema without a schemaType.</summary>
    public const string Avro = "AVRO";

    /// <summary>The JSON of a <see cref="SchemaMetadata"/>, as it is stored.</summary>
    public string? Metadata { get; init; }

    /// <summary>JSON that another registry has stored. It is served, and clients apply it.</summary>
    public string? RuleSet { get; init; }

    /// <summary>Reads the fields that requests and records share.</summary>
    public static SchemaContent Read(JsonElement json) => new(
        json.Text("schemaType") is { Length: > 0 } type ? type : Avro,
        json.Text("schema") ?? throw RegistryJson.Missing("schema"),
        json.Items("references").Select(StoredReference.Read).ToArray())
    {
        Metadata = json.Raw("metadata"),
        RuleSet = json.Raw("ruleSet"),
    };

    /// <summary>Adds the fields that responses and records share.</summary>
    public JsonObject AddTo(JsonObject json) => json
        .With("schemaType", Type == Avro ? null : Type)
        .With("references", References.Count == 0 ? null : References.ToJson(static it => it.ToJson()))
        .With("metadata", Metadata is null ? null : JsonNode.Parse(Metadata))
        .With("ruleSet", RuleSet is null ? null : JsonNode.Parse(RuleSet))
        .With("schema", Text);

    /// <summary>Compares all but the metadata and the rules.</summary>
    public bool HasTextOf(SchemaContent other) =>
        Type == other.Type && Text == other.Text && References.SequenceEqual(other.References);

    /// <summary>Hashes all fields. An earlier release used the hash as the guid, so it is fixed.</summary>
    public Guid Fingerprint()
    {
        var references = References.SelectMany(static it => new[] { it.Name, it.Subject, $"{it.Version}" });
        string[] parts = [Type, Text, Hashed(Metadata), Hashed(RuleSet), .. references];
        var bytes = Encoding.UTF8.GetBytes(string.Concat(parts.Select(static it => $"{it.Length}:{it}")));
        return new Guid(Digest.Sha256.Hash(bytes).AsSpan(0, 16), bigEndian: true);

        static string Hashed(string? json) =>
            json is not null && RegistryJson.HasContent(JsonElement.Parse(json)) ? json : "";
    }
}

/// <summary>The version of a subject that a schema uses under a name.</summary>
internal sealed record StoredReference(string Name, string Subject, int Version)
{
    public static StoredReference Read(JsonElement json) => new(
        json.Text("name") ?? throw RegistryJson.Missing("name of a reference"),
        json.Text("subject") ?? throw RegistryJson.Missing("subject of a reference"),
        json.Number("version") ?? throw RegistryJson.Missing("version of a reference"));

    /// <summary>Returns the referenced subject, which lies in the referrer's context by default.</summary>
    public string SubjectFrom(string referrer) => QualifiedSubject.Resolve(Subject, referrer);

    public JsonObject ToJson() => new() { ["name"] = Name, ["subject"] = Subject, ["version"] = Version };
}
