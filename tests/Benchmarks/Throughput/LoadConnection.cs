using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// A connection that repeats prepared requests. It shares the cores with the broker, so it copies no records:
/// it sends from a file, and lets the kernel discard what it fetches. It needs Linux.
/// </summary>
internal sealed class LoadConnection : IDisposable
{
    private const short Version = 7;    // of all requests; its responses have a constant size
    private const int Discard = 0x20;   // MSG_TRUNC
    private const int Congestion = 13;
    private const int TryAgain = 11;
    private const short Readable = 1;
    private const short Writable = 4;

    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly SafeFileHandle _requests = File.OpenHandle(
        Path.GetTempFileName(), access: FileAccess.ReadWrite, options: FileOptions.DeleteOnClose);
    private long _fileBytes;
    private int _requestBytes;
    private int _responseBytes;
    private int _inFlight;
    private int _wakeBytes;
    private long _sentBytes;
    private long _receivedBytes;

    public LoadConnection(NetworkAddress broker)
    {
        (_socket.NoDelay, _socket.ReceiveTimeout) = (true, 60_000);
        _socket.SetRawSocketOption((int)ProtocolType.Tcp, Congestion, "reno"u8);    // needs no pacing timer
        _socket.Connect(broker.Host, broker.Port);
    }

    public long ResponseCount => _receivedBytes / _responseBytes;

    private long OwedBytes => ((ResponseCount + _inFlight) * _requestBytes) - _sentBytes;

    /// <summary>Keeps the connections busy for this time.</summary>
    public static void Run(IReadOnlyList<LoadConnection> all, int ms)
    {
        var polled = all.Select(static it => new Polled { Descriptor = (int)it._socket.Handle }).ToArray();
        for (var end = Environment.TickCount64 + ms; Environment.TickCount64 < end;)
        {
            for (var i = 0; i < polled.Length; i++)
            {
                polled[i].Wanted = all[i].Continue(polled[i]);
            }
            _ = Poll(ref polled[0], polled.Length, ms);
        }
    }

    public T Call<T>(IRequest request)
        where T : class, IResponse<T>
    {
        var version = Math.Min(Version, ApiCatalogue.Of(request.ApiKey).HighestStableVersion);
        using var stream = new NetworkStream(_socket);
        stream.Write(Encode(request, version));
        var size = new byte[sizeof(int)];
        stream.ReadExactly(size);
        var response = new byte[BinaryPrimitives.ReadInt32BigEndian(size)];
        stream.ReadExactly(response);
        _responseBytes = sizeof(int) + response.Length;
        var reader = new WireReader(response);
        ResponseFrame.ReadHeader(ref reader, request.ApiKey, version);
        return T.Read(ref reader, version);
    }

    /// <summary>
    /// Sets the requests to repeat. They have equal sizes, and their responses have the size of the last
    /// <see cref="Call"/>'s response.
    /// </summary>
    public void Prepare(IEnumerable<IRequest> requests, int inFlight)
    {
        using var bytes = new MemoryStream();
        foreach (var encoded in requests.Select(static request => Encode(request, Version)))
        {
            bytes.Write(encoded);
            _requestBytes = encoded.Length;
        }
        _fileBytes = bytes.Length;
        RandomAccess.Write(_requests, bytes.ToArray(), 0);
        (_inFlight, _socket.Blocking) = (inFlight, false);
    }

    public void Dispose()
    {
        _socket.Dispose();
        _requests.Dispose();
    }

    private static byte[] Encode(IRequest request, short version)
    {
        var writer = new WireWriter(new BufferPool(retainedBytesMax: 0, poison: false));
        RequestFrame.Write(writer, new RequestHeader { ClientId = "load" }, request, version);
        return writer.Written.ToArray();
    }

    private static long Checked(nint count) =>
        count > 0 ? count
        : count < 0 && Marshal.GetLastPInvokeError() == TryAgain ? 0
        : throw new IOException("the broker has closed a connection");

    /// <summary>Receives and sends what is possible, and returns the events to wait for.</summary>
    private short Continue(Polled polled)
    {
        if ((polled.Found & ~Writable) != 0)
        {
            _receivedBytes += Checked(Receive(polled.Descriptor, 0, _inFlight * _responseBytes, Discard));
        }
        for (var count = 1L; count > 0 && OwedBytes > 0 && (polled.Found != 0 || polled.Wanted == 0);)
        {
            var offset = _sentBytes % _fileBytes;
            count = Checked(SendFile(polled.Descriptor, _requests, ref offset, (nint)OwedBytes));
            _sentBytes += count;
        }
        // The client sleeps until all requests in flight are answered.
        var missingBytes = (_inFlight * _responseBytes) - (int)(_receivedBytes % _responseBytes);
        if (missingBytes != _wakeBytes)
        {
            _wakeBytes = missingBytes;
            _socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReceiveLowWater, _wakeBytes);
        }
        return OwedBytes > 0 ? (short)(Readable | Writable) : Readable;
    }

    [DllImport("libc", EntryPoint = "poll")]
    private static extern int Poll(ref Polled first, nint count, int timeoutMs);

    [DllImport("libc", EntryPoint = "recv", SetLastError = true)]
    private static extern nint Receive(int socket, nint buffer, nint count, int flags);

    [DllImport("libc", EntryPoint = "sendfile", SetLastError = true)]
    private static extern nint SendFile(int socket, SafeHandle file, ref long offset, nint count);

    [StructLayout(LayoutKind.Sequential)]
    private record struct Polled(int Descriptor, short Wanted, short Found);
}
