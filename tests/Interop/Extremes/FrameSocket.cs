using System;
using System.Buffers.Binary;
using System.IO;
using System.Net;
using System.Net.Sockets;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Interop;

/// <summary>A blocking connection to a local node, which the node may close at any time.</summary>
internal sealed class FrameSocket : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
    {
        LingerState = new LingerOption(enable: true, 0),    // frees the port at once
        NoDelay = true,
        ReceiveTimeout = 120_000,
    };

    public FrameSocket(int port) => _socket.Connect(IPAddress.Loopback, port);

    /// <summary>Returns false if the node has closed the connection, or does not read.</summary>
    public bool TrySend(ReadOnlySpan<byte> bytes, int patienceMs = 1_000)
    {
        _socket.SendTimeout = patienceMs;
        return _socket.Send(bytes, SocketFlags.None, out _) == bytes.Length;
    }

    /// <summary>Waits briefly for a response or the end of the connection.</summary>
    public bool Poll() => _socket.Poll(TimeSpan.FromMilliseconds(5), SelectMode.SelectRead);

    /// <summary>Returns the next response without its size, or null if there is none.</summary>
    public byte[]? Receive()
    {
        try
        {
            using var stream = new NetworkStream(_socket);
            var size = new byte[sizeof(int)];
            stream.ReadExactly(size);
            var frame = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
            stream.ReadExactly(frame);
            return frame;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <exception cref="IOException">The node does not respond.</exception>
    public T Ask<T>(IRequest request, short version)
        where T : class, IResponse<T>
    {
        var writer = new WireWriter(new BufferPool(retainedBytesMax: 0, poison: false));
        RequestFrame.Write(writer, new RequestHeader { ClientId = "bystander" }, request, version);
        var frame = TrySend(writer.Written.Span) ? Receive() : null;
        var reader = new WireReader(frame ?? throw new IOException($"no response to {request.ApiKey}"));
        ResponseFrame.ReadHeader(ref reader, T.Api, version);
        return T.Read(ref reader, version);
    }

    public void Dispose() => _socket.Dispose();
}
