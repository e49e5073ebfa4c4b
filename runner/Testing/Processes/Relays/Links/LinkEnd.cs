using System;
using System.Diagnostics.CodeAnalysis;
using System.IO;
using System.Net.Security;
using System.Security.Authentication;
using System.Threading.Tasks;

namespace Testbed.Testing.Processes.Relays;

/// <summary>The bytes from and to one side of a relayed connection. It has one reader at a time.</summary>
internal sealed class LinkEnd(Stream stream)
{
    private const int UnreadBytesMax = 512 << 20;

    private readonly byte[] _arriving = new byte[64 * 1024];
    private Stream _stream = stream;
    private byte[] _buffer = [];
    private int _start;
    private int _end;
    private Task<int>? _arrival;

    public ReadOnlySpan<byte> Unread => _buffer.AsSpan(_start.._end);

    /// <summary>Completes once <see cref="Receive"/> would not wait.</summary>
    public Task<int> Arrival => _arrival ??= _stream.ReadAsync(_arriving).AsTask();

    /// <summary>Adds bytes to <see cref="Unread"/>. Returns false if the sender has ended.</summary>
    public async Task<bool> Receive()
    {
        var count = await Arrival;
        if (_end + count > _buffer.Length)
        {
            var larger = Unread.Length < UnreadBytesMax
                ? new byte[2 * (Unread.Length + count)]
                : throw new InvalidDataException("The message is too large for a relay.");
            Unread.CopyTo(larger);
            (_buffer, _start, _end) = (larger, 0, Unread.Length);
        }
        _arriving.AsSpan(0, count).CopyTo(_buffer.AsSpan(_end));
        (_end, _arrival) = (_end + count, null);
        return count > 0;
    }

    /// <exception cref="EndOfStreamException">The sender has ended before this many unread bytes.</exception>
    public async Task Require(int count)
    {
        while (Unread.Length < count)
        {
            if (!await Receive())
            {
                throw new EndOfStreamException();
            }
        }
    }

    public byte[] Take(int count)
    {
        var taken = Unread[..count].ToArray();
        _start += count;
        return taken;
    }

    public byte[] TakeAll() => Take(Unread.Length);

    public async Task<byte[]> Read(int count)
    {
        await Require(count);
        return Take(count);
    }

    /// <summary>Reads up to and including a line feed.</summary>
    public async Task<byte[]> ReadLine()
    {
        while (!Unread.Contains((byte)'\n'))
        {
            await Require(Unread.Length + 1);
        }
        return Take(Unread.IndexOf((byte)'\n') + 1);
    }

    /// <summary>
    /// Goes on with TLS, as its client. Like a driver that only prefers TLS, it takes any certificate. A
    /// driver that checks certificates refuses the relay's plain side, and so keeps its own TLS.
    /// </summary>
    /// <exception cref="IOException">The handshake has failed.</exception>
    [SuppressMessage("Security", "CA5359", Justification = "The driver would not check it either.")]
    [SuppressMessage("Reliability", "CA2000", Justification = "The link's socket ends the stream.")]
    public async Task BeginTls(string host)
    {
        if (_arrival is not null || !Unread.IsEmpty)
        {
            throw new IOException("The server has sent bytes before the handshake.");
        }
        var secure = new SslStream(_stream, leaveInnerStreamOpen: true, static (_, _, _, _) => true);
        try
        {
            await secure.AuthenticateAsClientAsync(host);
        }
        catch (AuthenticationException error)
        {
            throw new IOException("The handshake has failed.", error);
        }
        _stream = secure;
    }

    public Task Send(byte[] bytes) => _stream.WriteAsync(bytes).AsTask();
}
