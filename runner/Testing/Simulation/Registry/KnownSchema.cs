using System;
using System.Collections.Generic;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Node.Registry;
using Testbed.Schemas;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Registry;

/// <summary>A copy of one schema and its references, which converts data without the registry.</summary>
internal sealed class KnownSchema(WriterSchema name)
{
    private const int Ok = 200;

    private readonly Dictionary<string, string> _bodies = [];    // by path
    private readonly List<string> _texts = [];

    /// <summary>The schema and its references. Each text follows those that it refers to.</summary>
    public IReadOnlyList<string> Texts => _texts;

    private SchemaCodec Codec => field ??= new SchemaCodec(path => new((Ok, _bodies[KeyOf(path)])));

    /// <exception cref="SchemaCodecException">The bytes do not fit the schema.</exception>
    public string Decode(byte[] body) =>
        Fiber.Outside(() => Completed(Codec.DecodeAsync(new(name, body))).Json);

    /// <exception cref="SchemaCodecException">The JSON does not fit the schema.</exception>
    public byte[] Encode(string json, string? messageName = null) =>
        Fiber.Outside(() => Completed(Codec.EncoderAsync(name.Id!.Value, messageName)).Encode(json));

    /// <inheritdoc cref="IRecordSchema.ShapeOf"/>
    public ValueShape ShapeOf(byte[] body) =>
        Fiber.Outside(() => Completed(Codec.ShapeAsync(new(name, body))));

    /// <summary>Copies the schema at a path, and its references. Returns a failed response.</summary>
    public RegistryResponse? Copy(string path, Func<string, RegistryResponse> get)
    {
        var response = get(path);
        if (response.Status != Ok)
        {
            return response;
        }
        var schema = JsonNode.Parse(_bodies[KeyOf(path)] = response.Body)!;
        var text = (string)schema["schema"]!;
        if (_texts.Contains(text))
        {
            return null;
        }
        foreach (var reference in schema["references"]?.AsArray() ?? [])
        {
            var subject = QualifiedSubject.Resolve($"{reference!["subject"]}", $"{schema["subject"]}");
            var versions = $"/subjects/{Uri.EscapeDataString(subject)}/versions";
            if (Copy($"{versions}/{reference["version"]}?deleted=true", get) is { } failure)
            {
                return failure;
            }
        }
        _texts.Add(text);
        return null;
    }

    private static string KeyOf(string path) => path.Split('?')[0];

    /// <summary>The codec never waits, because it reads only the copies.</summary>
    private static T Completed<T>(ValueTask<T> task) => task.AsTask().GetAwaiter().GetResult();
}
