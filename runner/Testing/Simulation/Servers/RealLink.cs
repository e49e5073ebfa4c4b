using System;
using System.IO;
using System.Net;
using System.Net.Sockets;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// A real connection to a server. It reads while it sends, so that a large request cannot jam it. Use it
/// on the simulator's thread, or inside <see cref="Fiber.Outside"/>.
/// </summary>
internal sealed class RealLink : IDisposable
{
    /// <summary>The real time after which a silent server counts as broken.</summary>
    public const int PatienceMs = 120_000;

    private const int ChunkBytes = 16_384;

    private readonly Socket _socket;
    private readonly ByteQueue _unsent = new();
    private readonly byte[] _chunk = new byte[ChunkBytes];

    /// <exception cref="IOException">The server cannot be reached.</exception>
    public RealLink(EndPoint server)
    {
        _socket = server is UnixDomainSocketEndPoint
            ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
            : new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            _socket.Connect(server);
            _socket.Blocking = false;
        }
        catch (SocketException error)
        {
            _socket.Dispose();
            var address = server is DnsEndPoint named ? $"{named.Host}:{named.Port}" : $"{server}";
            throw new IOException($"The server at {address} cannot be reached: {error.Message}", error);
        }
    }

    public ByteQueue Received { get; } = new();

    /// <summary>True once the server has closed the connection.</summary>
    public bool IsClosed { get; private set; }

    /// <summary>Queues the bytes. They leave in <see cref="Pump"/>.</summary>
    public void Send(ReadOnlySpan<byte> bytes) => _unsent.Add(bytes);

    /// <summary>Sends and receives. Returns false if nothing has arrived within this real time.</summary>
    public bool Pump(int ms)
    {
        var limit = Environment.TickCount64 + ms;
        while (!IsClosed)
        {
            if (_unsent.Count > 0)
            {
                _unsent.Take(_socket.Send(_unsent.Span, SocketFlags.None, out _));
            }
            if (_socket.Poll(TimeSpan.FromMilliseconds(_unsent.Count > 0 ? 1 : ms), SelectMode.SelectRead))
            {
                var count = _socket.Receive(_chunk, SocketFlags.None, out var error);
                IsClosed = count == 0 && error != SocketError.WouldBlock;
                Received.Add(_chunk.AsSpan(0, count));
                return !IsClosed;
            }
            if (_unsent.Count == 0 || Environment.TickCount64 > limit)
            {
                break;
            }
        }
        return false;
    }

    /// <summary>Gives up on the server. Nothing is sent or received any more.</summary>
    public void Shut() => IsClosed = true;

    public void Dispose() => _socket.Dispose();
}
