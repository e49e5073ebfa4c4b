using System;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>
/// Wraps and unwraps messages that are forwarded to the controller (KIP-590). An envelope contains the header
/// and body of a message, without the size prefix.
/// </summary>
internal static class Envelopes
{
    private const int FrameSizeBytes = 4;

    /// <summary>
    /// Wraps a request. Pass the client's API version, because another version may lack fields that the
    /// client set.
    /// </summary>
    public static EnvelopeRequest Wrap(IBuffers buffers, IRequest request, short version) => new()
    {
        RequestData = Written(
            buffers, writer => RequestFrame.Write(writer, new RequestHeader(), request, version)),
        RequestPrincipal = null,
    };

    /// <summary>Returns the inner request; null if its API or version is unsupported.</summary>
    public static IRequest? Unwrap(EnvelopeRequest envelope, out short version)
    {
        var reader = new WireReader(envelope.RequestData);
        var header = RequestFrame.ReadHeader(ref reader);
        version = header.RequestApiVersion;
        return ApiCatalogue.TryFind(header.RequestApiKey, out var api) && api.Has(version)
            ? ApiCatalogue.ReadRequest(api.Key, ref reader, version)
            : null;
    }

    /// <summary>Wraps a response, which must use the version of the inner request.</summary>
    public static EnvelopeResponse Wrap(IBuffers buffers, IResponse response, short version) => new()
    {
        ResponseData = Written(buffers, writer => ResponseFrame.Write(writer, 0, response, version)),
    };

    public static IResponse Unwrap(ApiKey api, EnvelopeResponse envelope, short version)
    {
        var reader = new WireReader(envelope.ResponseData.GetValueOrDefault());
        ResponseFrame.ReadHeader(ref reader, api, version);
        return ApiCatalogue.ReadResponse(api, ref reader, version);
    }

    /// <summary>Returns the API version for requests that originate on a node.</summary>
    public static short NewestOf(ApiKey api) => ApiCatalogue.Of(api).HighestStableVersion;

    private static byte[] Written(IBuffers buffers, Action<WireWriter> write)
    {
        var writer = new WireWriter(buffers);
        write(writer);
        var bytes = writer.Written[FrameSizeBytes..].ToArray();
        writer.Release();
        return bytes;
    }
}
