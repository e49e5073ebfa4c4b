using System;
using System.Text;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Settings;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>
/// Wraps and unwraps messages that are forwarded to the controller (KIP-590). An envelope contains the header
/// and body of a message, without the size prefix.
/// </summary>
/// <remarks>
/// The client's host is text between Testbed's nodes, because released controllers read only that. To and
/// from Kafka it is 4 or 16 bytes. A wrong form would let a request pass an ACL that denies its host.
/// </remarks>
internal static class Envelopes
{
    /// <summary>The client id of envelopes from Testbed. Kafka's brokers use their node id.</summary>
    public const string TestbedClientId = "testbed";

    private const int FrameSizeBytes = 4;

    /// <summary>
    /// Wraps a request with the identity of its sender. A client's request keeps its API version, because
    /// another version may lack fields that the client set.
    /// </summary>
    public static EnvelopeRequest Wrap(IBuffers buffers, IRequest request, RequestAccess access, bool toKafka)
    {
        var header = new RequestHeader { ClientId = access.ClientId ?? "" };
        var version = VersionOf(request.ApiKey, access);
        var envelope = new EnvelopeRequest
        {
            RequestData = Written(buffers, writer => RequestFrame.Write(writer, header, request, version)),
            RequestPrincipal = null,
        };
        if (access.Who is { } who)
        {
            var principal = new DefaultPrincipalData
            {
                Type = Requester.UserType,
                Name = who.User,
                TokenAuthenticated = who.IsByToken,
            };
            envelope.ClientHostAddress = toKafka
                ? IpSyntax.BytesOf(who.Host)
                : Encoding.UTF8.GetBytes(who.Host);
            envelope.RequestPrincipal = Written(buffers, writer =>
            {
                writer.BeginFrame();
                writer.WriteInt16(0);
                principal.Write(writer, 0);
                writer.EndFrame();
            });
        }
        return envelope;
    }

    /// <summary>Returns the inner request; null if its API or version is unsupported.</summary>
    public static IRequest? Unwrap(EnvelopeRequest envelope, long entriesMax, out RequestHeader header)
    {
        var reader = new WireReader(envelope.RequestData) { EntriesMax = entriesMax };
        header = RequestFrame.ReadHeader(ref reader);
        var (key, version) = (header.RequestApiKey, header.RequestApiVersion);
        return ApiCatalogue.TryFind(key, out var api) && api.Has(version)
            ? ApiCatalogue.ReadRequest(api.Key, ref reader, version)
            : null;
    }

    /// <summary>Wraps a response with the version and the correlation id of the inner request.</summary>
    public static EnvelopeResponse Wrap(IShard shard, IResponse response, RequestHeader header) => new()
    {
        ResponseData = Written(
            shard.Buffers,
            writer => ResponseFrame.Write(writer, header.CorrelationId, response, header.RequestApiVersion),
            shard.Memory.ResponseBytes / 2),
    };

    public static IResponse Unwrap(ApiKey api, EnvelopeResponse envelope, short version)
    {
        var reader = new WireReader(envelope.ResponseData.GetValueOrDefault());
        ResponseFrame.ReadHeader(ref reader, api, version);
        return ApiCatalogue.ReadResponse(api, ref reader, version);
    }

    /// <summary>
    /// Returns the client's API version, or the newest for a request that originates on a node.
    /// </summary>
    public static short VersionOf(ApiKey api, in RequestAccess access) =>
        access.Who is null ? ApiCatalogue.Of(api).HighestStableVersion : access.Version;

    /// <summary>Returns the client of a forwarded request; null for a node's own request.</summary>
    public static Requester? SenderOf(EnvelopeRequest envelope, string? forwarder)
    {
        if (envelope.RequestPrincipal is not { } bytes)
        {
            return null;
        }
        var reader = new WireReader(bytes);
        var principal = reader.ReadInt16() == 0
            ? DefaultPrincipalData.Read(ref reader, 0)
            : throw reader.Malformed(MalformedReason.UnknownFrame);
        var address = envelope.ClientHostAddress.ToArray();
        var host = (forwarder == TestbedClientId ? null : IpSyntax.TextOf(address))
            ?? Encoding.UTF8.GetString(address);
        return new($"{principal.Type}:{principal.Name}", host) { IsByToken = principal.TokenAuthenticated };
    }

    private static byte[] Written(IBuffers buffers, Action<WireWriter> write, int maxBytes = int.MaxValue)
    {
        var writer = new WireWriter(buffers) { BufferMaxBytes = maxBytes };
        try
        {
            write(writer);
            return writer.Written[FrameSizeBytes..].ToArray();
        }
        finally
        {
            writer.Release();
        }
    }
}
