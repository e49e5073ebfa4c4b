using System;
using System.Buffers.Binary;
using System.IO;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Testing;

/// <summary>Reads and writes the frames that pass a proxy. A frame includes its size prefix.</summary>
internal static class ProxyFrames
{
    private const int SizeBytes = 4;
    private const int FrameBytesMax = 1 << 28;
    private const byte TlsHandshake = 22;    // the first byte of a ClientHello

    /// <exception cref="InvalidDataException">The peer does not speak Kafka's protocol.</exception>
    public static async Task<byte[]> Read(Stream stream)
    {
        var prefix = new byte[SizeBytes];
        await stream.ReadExactlyAsync(prefix);
        var size = BinaryPrimitives.ReadInt32BigEndian(prefix);
        if (size is < 0 or > FrameBytesMax)
        {
            throw new InvalidDataException(prefix[0] == TlsHandshake
                ? "it uses TLS, but the cluster was started without"
                : "it does not speak Kafka's protocol");
        }
        var frame = new byte[SizeBytes + size];
        prefix.CopyTo(frame, 0);
        await stream.ReadExactlyAsync(frame.AsMemory(SizeBytes));
        return frame;
    }

    /// <summary>The request is null if its version is unknown. The broker then decides what to do.</summary>
    public static (RequestHeader Header, IRequest? Request) ParseRequest(byte[] frame)
    {
        var reader = new WireReader(frame.AsMemory(SizeBytes));
        var header = RequestFrame.ReadHeader(ref reader);
        var (key, version) = ((ApiKey)header.RequestApiKey, header.RequestApiVersion);
        var isKnown = ApiCatalogue.Of(key).Has(version);
        return (header, isKnown ? ApiCatalogue.ReadRequest(key, ref reader, version) : null);
    }

    public static IResponse ParseResponse(RequestHeader header, byte[] frame)
    {
        var (key, version) = ((ApiKey)header.RequestApiKey, header.RequestApiVersion);
        var reader = new WireReader(frame.AsMemory(SizeBytes));
        ResponseFrame.ReadHeader(ref reader, key, version);
        return ApiCatalogue.ReadResponse(key, ref reader, version);
    }

    public static byte[] Encode(RequestHeader header, IRequest request)
    {
        var writer = NewWriter();
        RequestFrame.Write(writer, header, request, header.RequestApiVersion);
        return writer.Written.ToArray();
    }

    public static byte[] Encode(RequestHeader header, IResponse response)
    {
        var writer = NewWriter();
        ResponseFrame.Write(writer, header.CorrelationId, response, header.RequestApiVersion);
        return writer.Written.ToArray();
    }

    public static WireWriter NewWriter() => new(new BufferPool(retainedBytesMax: 0, poison: false));
}
