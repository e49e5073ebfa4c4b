using System;
using System.Collections.Generic;
using System.Globalization;
using System.Text.Json.Nodes;
using Confluent.Kafka;
using Testbed.Node.Registry;
using Testbed.Schemas;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Registry;

/// <summary>
/// A copy of each schema whose id the registry has given to a client. The test and the story decode records
/// with the copies, so that decoding takes no virtual time and meets no fault.
/// </summary>
internal sealed class KnownSchemas
{
    private readonly Dictionary<(int Id, string Context), KnownSchema> _byId = [];

    // These subjects lack their context, because a topic's name has none. The subject "" stands for any.
    private readonly Dictionary<(WriterSchema, string Subject), KnownSchema> _bySubject = [];
    private readonly Dictionary<string, KnownSchema> _ofTest = [];
    private readonly HashSet<string> _subjects = [];

    public static KnownSchemas Of(PartSet parts) => parts.Get(static () => new KnownSchemas());

    public bool HasSubject(string subject) => _subjects.Contains(subject);

    /// <summary>The schema that the test itself has registered last for a subject.</summary>
    public KnownSchema? OfTest(string subject) => _ofTest.GetValueOrDefault(subject);

    /// <summary>Returns null unless a header or the first bytes name a known schema.</summary>
    /// <exception cref="SchemaCodecException">The header is malformed.</exception>
    public (KnownSchema Schema, byte[] Body)? Find(byte[] data, SerializationContext place)
    {
        var part = place.Component == MessageComponentType.Key ? FramedPart.Key : FramedPart.Value;
        ReadOnlyMemory<byte>? header = null;
        if (place.Headers?.TryGetLastBytes(FramedPart.HeaderName(part), out var last) == true && last != null)
        {
            header = last;
        }
        if (FramedPart.Read(data, header) is not var (name, body))
        {
            return null;
        }
        var schema = _bySubject.GetValueOrDefault((name, $"{place.Topic}-{part}"))
            ?? _bySubject.GetValueOrDefault((name, ""));
        return schema is null ? null : (schema, body.ToArray());
    }

    /// <summary>Returns a key or value as JSON, or null if it has no known schema.</summary>
    public string? TryDecode(byte[]? data, SerializationContext place)
    {
        try
        {
            return data is not null && Find(data, place) is var (schema, body) ? schema.Decode(body) : null;
        }
        catch (SchemaCodecException)
        {
            return null;
        }
    }

    /// <summary>Copies the schema that a response names. Returns the response of a failed lookup.</summary>
    public RegistryResponse? Learn(
        RegistryRequest request, RegistryResponse response, bool isOfTest, Func<string, RegistryResponse> get)
    {
        var path = new RestTarget(request.Target).Path;
        if (response.Status != 200 || IdIn(path, response.Body) is not { } id)
        {
            return null;
        }
        var json = JsonNode.Parse(response.Body)!;
        var subject = QualifiedSubject.Parse($"{json["subject"]}");
        var name = new WriterSchema(id, null);
        if (!_byId.TryGetValue((id, subject.Context), out var schema))
        {
            schema = new KnownSchema(name);
            if (schema.Copy(name.PathFor(subject.Context), get) is { } failure)
            {
                return failure.Status >= 500 ? failure : null;
            }
            _byId[(id, subject.Context)] = schema;
        }
        Index(name, subject, schema);
        Index(new(null, Guid.Parse($"{json["guid"]}")), subject, schema);
        if (path is ["subjects", _, "versions"])
        {
            _subjects.Add(subject.Name);
            if (isOfTest)
            {
                _ofTest[subject.Name] = schema;
            }
        }
        return null;
    }

    private static int? IdIn(string[] path, string body) => path switch
    {
        ["schemas", "ids", var id] => int.Parse(id, CultureInfo.InvariantCulture),
        ["subjects", _] or ["subjects", _, "versions" or "metadata"] or ["subjects", _, "versions", _] =>
            (int?)(JsonNode.Parse(body) as JsonObject)?["id"],
        _ => null,
    };

    /// <summary>The default context wins, as in the registry.</summary>
    private void Index(WriterSchema name, QualifiedSubject subject, KnownSchema schema)
    {
        foreach (var key in new[] { (name, subject.Name), (name, "") })
        {
            if (subject.Context is "" || !_bySubject.ContainsKey(key))
            {
                _bySubject[key] = schema;
            }
        }
    }
}
