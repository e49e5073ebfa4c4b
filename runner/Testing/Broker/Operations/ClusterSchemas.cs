using System;
using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Node.Authorization;
using Testbed.Node.Registry;
using Testbed.Schemas;

namespace Testbed.Testing;

/// <summary>Uses a test cluster's registry to turn JSON into records and back, for one operation.</summary>
internal sealed class ClusterSchemas
{
    private const int Ok = 200;
    private const int FirstServerError = 500;

    private readonly BrokerSet _brokers;
    private readonly SchemaCodec _codec;

    public ClusterSchemas(BrokerSet brokers)
    {
        _brokers = brokers;
        _codec = new SchemaCodec(path => Call("GET", path, ""));
    }

    public async Task<int> Register(string subject, string schema, string type)
    {
        var request = new JsonObject { ["schema"] = schema, ["schemaType"] = type.ToUpperInvariant() };
        var (status, body) =
            await Call("POST", $"{PathOf(subject)}/versions", request.ToJsonString()).ConfigureAwait(false);
        var reply = JsonNode.Parse(body)!;
        return status == Ok
            ? (int)reply["id"]!
            : throw new TestClusterException(
                $"The registry refuses the schema of {subject}: {reply["message"]}");
    }

    /// <summary>
    /// Returns an encoder for the subject's latest schema; null if there is no such subject.
    /// </summary>
    public async Task<PayloadEncoder?> EncoderOf(string subject)
    {
        var (status, _) = await Call("GET", $"{PathOf(subject)}/versions", "").ConfigureAwait(false);
        return status == Ok ? await _codec.EncoderAsync(subject).ConfigureAwait(false) : null;
    }

    /// <summary>
    /// Returns a key or a value as JSON if it fits a registered schema, and otherwise as text.
    /// </summary>
    public async Task<string?> TextOf(string topic, ConsumedRecord record, string part)
    {
        try
        {
            if (FramedPart.Of(record, part) is { Schema.Id: not 0 } framed)
            {
                return (await _codec.DecodeAsync(framed, $"{topic}-{part}").ConfigureAwait(false)).Json;
            }
        }
        catch (SchemaCodecException)
        {
            // Other binary data can begin like a frame, and a test may have written a damaged record.
        }
        var bytes = part == FramedPart.Key ? record.Key : record.Value;
        return bytes is { } data ? Encoding.UTF8.GetString(data.Span) : null;
    }

    private static string PathOf(string subject) => $"/subjects/{Uri.EscapeDataString(subject)}";

    /// <summary>The registry is unavailable while its topic is being created or gets a new leader.</summary>
    private async ValueTask<(int Status, string Body)> Call(string method, string path, string body)
    {
        var request = new RegistryRequest(method, path, body)
        {
            Who = new Requester("User:ANONYMOUS", PortReservation.Host),
        };
        var waited = Stopwatch.StartNew();
        while (true)
        {
            var response = _brokers.Serving[0].ServingNode is { } node
                ? await node.CallRegistry(request, SchemaFormats.All).ConfigureAwait(false)
                : null;
            if (response is { Status: < FirstServerError })
            {
                return (response.Status, response.Body);
            }
            if (waited.ElapsedMilliseconds > TestAdmin.TimeoutMs)
            {
                throw new TestClusterException($"The registry does not serve: {response?.Body}");
            }
            await Task.Delay(TimeSpan.FromMilliseconds(TestAdmin.PollMs)).ConfigureAwait(false);
        }
    }
}
