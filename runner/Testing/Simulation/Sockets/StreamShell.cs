using System;
using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Sockets;

/// <summary>The NetworkStream of a <see cref="SocketShell"/>.</summary>
internal sealed class StreamShell() : NetworkStream(null!)
{
    private SimulatedSocket _socket = null!;
    private bool _ownsSocket;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool DataAvailable => _socket.Available > 0;

    public override int ReadTimeout
    {
        get => _socket.Properties[nameof(Socket.ReceiveTimeout)] is int ms and > 0 ? ms : Timeout.Infinite;
        set => _socket.Properties[nameof(Socket.ReceiveTimeout)] = value;
    }

    /// <summary>A write never waits.</summary>
    public override int WriteTimeout { get; set; }

    public static StreamShell Of(SimulatedSocket socket, bool ownsSocket)
    {
        var shell = SocketShell.Blank<StreamShell>();
        (shell._socket, shell._ownsSocket) = (socket, ownsSocket);
        return shell;
    }

    public override int Read(Span<byte> buffer) => _socket.Read(buffer);

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken token = default) =>
        new(_socket.Read(buffer, token));

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken token) =>
        _socket.Read(buffer.AsMemory(offset, count), token);

    public override void Write(ReadOnlySpan<byte> buffer) => _socket.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken token = default)
    {
        token.ThrowIfCancellationRequested();
        _socket.Write(buffer.Span);
        return default;
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken token) =>
        WriteAsync(buffer.AsMemory(offset, count), token).AsTask();

    public override IAsyncResult BeginRead(
        byte[] buffer, int offset, int count, AsyncCallback? callback, object? state) =>
        TaskToAsyncResult.Begin(ReadAsync(buffer, offset, count, default), callback, state);

    public override int EndRead(IAsyncResult asyncResult) => TaskToAsyncResult.End<int>(asyncResult);

    public override IAsyncResult BeginWrite(
        byte[] buffer, int offset, int count, AsyncCallback? callback, object? state) =>
        TaskToAsyncResult.Begin(WriteAsync(buffer, offset, count, default), callback, state);

    public override void EndWrite(IAsyncResult asyncResult) => TaskToAsyncResult.End(asyncResult);

    [SuppressMessage("Usage", "CA2215", Justification = "The base class has no socket.")]
    protected override void Dispose(bool disposing)
    {
        if (_ownsSocket)
        {
            _socket.Close();
        }
    }
}
