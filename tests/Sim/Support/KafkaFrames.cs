using System;
using System.Buffers.Binary;
using Testbed.Wire;

namespace Testbed.Tests.Sim;

/// <summary>Builds frames that start like Kafka's and are padded with zeros.</summary>
internal static class KafkaFrames
{
    public static byte[] Request(ApiKey api, int correlationId, int bodyBytes)
    {
        var frame = new byte[12 + bodyBytes];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - 4);
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(4), (short)api);
        BinaryPrimitives.WriteInt16BigEndian(frame.AsSpan(6), 3);
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(8), correlationId);
        return frame;
    }

    public static byte[] Response(int correlationId, int bodyBytes)
    {
        var frame = new byte[8 + bodyBytes];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - 4);
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(4), correlationId);
        return frame;
    }
}
