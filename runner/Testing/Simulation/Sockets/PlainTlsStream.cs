using System;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Testing.Simulation.Sockets;

/// <summary>An SslStream that encrypts nothing, so that a connection string may demand TLS.</summary>
internal sealed class PlainTlsStream(StreamShell inner, bool leavesOpen) : SslStream(inner, leavesOpen)
{
    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool IsAuthenticated => true;

    public override bool IsEncrypted => true;

    public override SslProtocols SslProtocol => SslProtocols.None;

    public override X509Certificate? RemoteCertificate => null;

    public override int ReadByte() => InnerStream.ReadByte();

    public override int Read(Span<byte> buffer) => InnerStream.Read(buffer);

    public override int Read(byte[] buffer, int offset, int count) => InnerStream.Read(buffer, offset, count);

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken token = default) =>
        InnerStream.ReadAsync(buffer, token);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken token) =>
        InnerStream.ReadAsync(buffer, offset, count, token);

    public override void WriteByte(byte value) => InnerStream.WriteByte(value);

    public override void Write(ReadOnlySpan<byte> buffer) => InnerStream.Write(buffer);

    public override void Write(byte[] buffer, int offset, int count) =>
        InnerStream.Write(buffer, offset, count);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken token = default) =>
        InnerStream.WriteAsync(buffer, token);

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken token) =>
        InnerStream.WriteAsync(buffer, offset, count, token);

    public override Task ShutdownAsync() => Task.CompletedTask;
}
