using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace Testbed.Sim.Oracles;

/// <summary>One version of a subject in the <see cref="ModelRegistry"/>.</summary>
internal sealed record ModelSchema(string Subject, int Version, int Id, ModelContent Content)
{
    public bool IsDeleted { get; init; }

    /// <summary>The guid that an import has given, or null.</summary>
    public string? GivenGuid { get; init; }

    public string Context => ModelRegistry.ContextOf(Subject);

    public string Guid => GivenGuid ?? Content.Guid;

    public bool HasGuid(string guid) => guid == GivenGuid || guid == Content.Guid;

    public bool RefersTo(ModelSchema other) => Content.References.Any(
        it => (ModelRegistry.Qualify(it.Subject, Context), it.Version) == (other.Subject, other.Version));

    public override string ToString() =>
        $"{Subject}/{Version}: id {Id}, {Content}, guid {Guid}{(IsDeleted ? ", deleted" : "")}";
}

/// <summary>The schema that an id names. Empty metadata differs from none, which is null.</summary>
internal sealed class ModelContent(
    string text, ImmutableArray<ModelReference> references, ModelMetadata? metadata)
{
    public string Text => text;

    public ImmutableArray<ModelReference> References => references;

    public ModelMetadata? Metadata => metadata;

    public string Guid => field ??= Hash();

    public bool HasTextOf(ModelContent other) =>
        text == other.Text && references.SequenceEqual(other.References);

    public override string ToString() => $"'{text}' [{string.Join(", ", references)}] {metadata}";

    private string Hash()
    {
        List<byte> bytes = [.. Encoding.UTF8.GetBytes(text)];
        foreach (var (name, subject, version) in references)
        {
            var number = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(number, version);
            bytes.AddRange([.. Encoding.UTF8.GetBytes(name + subject), .. number]);
        }
        bytes.AddRange(Encoding.UTF8.GetBytes(metadata is null ? "" : $"\u0001{metadata.HashedText}"));
        var hash = CryptographicOperations.HashData(HashAlgorithmName.MD5, bytes.ToArray());
        return new Guid(hash, bigEndian: true).ToString();
    }
}

/// <summary>The version of a subject that a schema uses under a name.</summary>
internal sealed record ModelReference(string Name, string Subject, int Version)
{
    public JsonObject ToJson() => new() { ["name"] = Name, ["subject"] = Subject, ["version"] = Version };

    public override string ToString() => $"{Name}={Subject}/{Version}";
}
