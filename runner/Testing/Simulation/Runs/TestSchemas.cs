using System;
using System.Collections.Generic;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Node.Registry;
using Testbed.Testing.Simulation.Http;
using Testbed.Testing.Simulation.Json;
using Testbed.Testing.Simulation.Registry;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>The test's own use of the schema registry. Its requests are repeated during an outage.</summary>
internal sealed class TestSchemas(TestMachine machine)
{
    private SimulatedRegistry Registry => SimulatedRegistry.Of(machine.Host.Parts);

    private ChosenJson Json => ChosenJson.Of(machine.Host.Parts);

    public int Register(string subject, string schema, string schemaType) => (int)Ask(
        "POST",
        $"/subjects/{Uri.EscapeDataString(subject)}/versions",
        new() { ["schema"] = schema, ["schemaType"] = schemaType.ToUpperInvariant() },
        $"the {schemaType} schema for {subject}")["id"]!;

    public void SetCompatibility(string subject, string level) => Ask(
        "PUT",
        $"/config/{Uri.EscapeDataString(subject)}",
        new() { ["compatibility"] = level },
        $"the compatibility level for {subject}");

    public SchemaValues<T> KeysOf<T>(string topic) => Of<T>(topic, $"{topic}-key");

    public SchemaValues<T> ValuesOf<T>(string topic) => Of<T>(topic, $"{topic}-value");

    /// <summary>Returns null if no key and no value needs a schema or a chosen style of JSON.</summary>
    public List<Message<byte[], byte[]>>? TryEncode<TKey, TValue>(
        string topic, List<Message<TKey, TValue>> messages)
    {
        var (keys, values) = (KeysOf<TKey>(topic), ValuesOf<TValue>(topic));
        return Json.For(topic) is null
            && !messages.Exists(one => keys.HasSchemaFor(one.Key) || values.HasSchemaFor(one.Value))
            ? null
            : messages.ConvertAll(one => new Message<byte[], byte[]>
            {
                Key = keys.Write(one.Key),
                Value = values.Write(one.Value),
                Headers = one.Headers,
                Timestamp = one.Timestamp,
            });
    }

    private SchemaValues<T> Of<T>(string topic, string subject) => new(
        KnownSchemas.Of(machine.Host.Parts),
        subject,
        schema => Register(subject, schema, "AVRO"),
        (Json.For(topic) ?? RecordJson.OfTests).Noting(machine.Host.Journal.Tally.Names.Members));

    private JsonNode Ask(string method, string path, JsonObject body, string purpose)
    {
        var request = new RegistryRequest(method, path, body.ToJsonString());
        var response = machine.SetUp(host => Task.FromResult(Registry.Ask(host.Inner, request)));
        var result = JsonNode.Parse(response.Body)!;
        return response.Status == 200
            ? result
            : throw new InvalidOperationException($"The registry refused {purpose}: {result["message"]}");
    }
}
