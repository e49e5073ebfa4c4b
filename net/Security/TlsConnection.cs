using System;
using System.Net.Security;
using System.Runtime.InteropServices;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Runs TLS between a socket and the engine, on the shard's thread. It is the engine's connection and the
/// socket's sink. The engine's output is encrypted only as fast as the socket takes it.
/// </summary>
internal sealed class TlsConnection : IConnection, IConnectionSink, IWork, IDisposable
{
    private const long EncryptToken = 0;
    private const long DecryptToken = 1;
    private const byte FirstRecordType = 20;
    private const byte LastRecordType = 23;

    private readonly IConnection _socket;
    private readonly Func<SslStream, TlsPeer, Task> _beginHandshake;
    private readonly TlsTransport _transport;
    private readonly SslStream _stream;
    private readonly TlsPeer _peer = new();
    private ShardHost _shard;
    private SocketNetwork _network;
    private SendQueue _unsent;
    private IConnectionSink? _sink;
    private Task? _handshake;
    private Task<int>? _probe;    // a read of zero bytes, which ends when a record is decrypted
    private long _handshakeBytes;    // received
    private int _decryptsPosted;
    private Instant? _beganAt;    // when this side first sent a part of the handshake
    private LentHandshake? _lent;    // set while a network shard has the stream
    private bool _isQueued;
    private bool _hasDecrypted;
    private bool _isPaused;
    private bool _isEncryptPosted;
    private bool _isClosed;
    private bool _hasMoved;

    public TlsConnection(ShardHost shard, IConnection socket, Func<SslStream, TlsPeer, Task> handshake)
    {
        (_shard, _socket, _beginHandshake) = (shard, socket, handshake);
        _network = (SocketNetwork)shard.Network;
        _transport = new TlsTransport(shard.Buffers, socket);
        _stream = new SslStream(_transport);
        _unsent = new SendQueue(_network.Writer);
        _network.Encrypted.Add(this);
    }

    public NetworkAddress Remote => _socket.Remote;

    public long UnsentBytes => _unsent.UnsentBytes + _socket.UnsentBytes;

    public string? PeerName => _peer.Name;

    public string? TlsProblem => _peer.Problem;

    /// <summary>True once the connection is closed, or has left the shard that accepted it.</summary>
    public bool IsGone => _hasMoved || _isClosed;

    /// <summary>Equal for the connections of one listener.</summary>
    public object Listener => _beginHandshake;

    /// <summary>Chooses the shard for each step of the handshake.</summary>
    public IConnectionHost? Host { get; init; }

    public bool HasBegun => _beganAt is not null;

    Instant? IConnection.HandshakeBeganAt => _beganAt;

    bool IConnection.IsHandshakeQueued => _isQueued;

    /// <summary>A fatal alert "bad certificate" in an unencrypted record.</summary>
    private static ReadOnlySpan<byte> BadCertificate => [21, 3, 3, 0, 2, 2, 42];

    private bool IsEstablished => _transport.HeldBack is null;

    public void Start(IConnectionSink sink)
    {
        _sink = sink;
        if (!_isClosed)
        {
            _handshake = _beginHandshake(_stream, _peer);
            ContinueHandshake();
        }
    }

    public void Send(Lease lease, int start, int count) => Add(SendPiece.Of(lease, start, count));

    public void SendFile(FileRange range) => Add(SendPiece.Of(range));

    public void PauseReading()
    {
        _isPaused = true;
        _socket.PauseReading();
    }

    public void ResumeReading()
    {
        _isPaused = false;
        _decryptsPosted++;
        _shard.Post(this, DecryptToken);
    }

    public void Close(CloseReason reason)
    {
        if (!_isClosed && IsEstablished && reason != CloseReason.Reset)
        {
            Encrypt();
            _ = _isClosed || Try(() => _stream.ShutdownAsync().GetAwaiter().GetResult());
        }
        End(reason);
    }

    public bool TryDetach()
    {
        var hasWork = _isEncryptPosted || _decryptsPosted > 0 || !_unsent.IsEmpty;
        if (!IsEstablished || hasWork || !_socket.TryDetach())
        {
            return false;
        }
        (_isPaused, _hasMoved) = (true, true);
        _transport.Detach();
        _network.Encrypted.Remove(this);
        _network.Departed[_stream] = true;
        return true;
    }

    public void Attach(IShard shard, IConnectionSink sink)
    {
        _network.Departed.TryRemove(_stream, out _);
        (_shard, _network, _sink) = ((ShardHost)shard, (SocketNetwork)shard.Network, sink);
        _unsent = new SendQueue(_network.Writer);
        _network.Encrypted.Add(this);
        _transport.Attach(shard.Buffers);
        _socket.Attach(shard, this);
    }

    public Memory<byte> ReceiveBuffer() => _transport.ReceiveBuffer();

    public void OnReceived(int count)
    {
        _transport.OnReceived(count);
        if (_handshakeBytes == 0 && _transport.Unread[0] is < FirstRecordType or > LastRecordType)
        {
            _peer.Problem = "the peer does not speak TLS; check security.protocol";
            End(CloseReason.Authentication);
        }
        else if (IsEstablished)
        {
            Decrypt();
        }
        else
        {
            _handshakeBytes += count;
            if (HasBegun && _handshakeBytes <= NetLimits.CheapHandshakeBytes)
            {
                _network.Handshakes.RemoveCostly(this);    // it now waits for this node, not for its peer
            }
            _socket.PauseReading();
            _isQueued = true;
            _network.Handshakes.Add(this);
        }
    }

    public void OnDrained()
    {
        if (!_unsent.IsEmpty)
        {
            Encrypt();
        }
        else if (IsEstablished && !_isClosed)
        {
            _sink!.OnDrained();
        }
    }

    /// <summary>
    /// A peer that rejects a certificate may reset the connection, so its alert is read first.
    /// </summary>
    public void OnClosed(CloseReason reason)
    {
        if (_lent is not null)
        {
            _lent.Closed = reason;
            return;
        }
        ContinueHandshake();
        _isClosed = true;
        _network.Encrypted.Remove(this);
        _network.Handshakes.RemoveCostly(this);
        Dispose();
        _sink!.OnClosed(_peer.Problem is null ? reason : CloseReason.Authentication);
    }

    public void Dispose()
    {
        _unsent.Clear();
        _transport.ReleaseInput();
        _stream.Dispose();
    }

    public void Run(long token)
    {
        if (token == EncryptToken)
        {
            _isEncryptPosted = false;
            Encrypt();
        }
        else
        {
            _decryptsPosted--;
            Decrypt();
        }
    }

    /// <summary>Called by the <see cref="HandshakeQueue"/> after bytes have arrived.</summary>
    public void ContinueHandshake()
    {
        if (!_isClosed && !IsEstablished)
        {
            CertificateAlerts.Prepare(_stream, _peer);
            _transport.Resume();
        }
        FinishStep();
    }

    /// <summary>Like <see cref="ContinueHandshake"/>, but a network shard does the cryptography.</summary>
    public void ContinueHandshakeOn(ShardHost network, Action whenReturned)
    {
        Invariant.Assert(_lent is null && !IsEstablished);
        _network.Encrypted.Remove(this);
        _lent = new LentHandshake(_shard, _stream, _transport, _peer);
        _lent.RunOn(network, closed =>
        {
            _lent = null;
            _network.Encrypted.Add(this);
            FinishStep();
            if (closed is { } reason)
            {
                OnClosed(reason);
            }
            whenReturned();
        });
    }

    private void FinishStep()
    {
        _isQueued = false;
        if (_isClosed || _transport.HeldBack is not { } output)
        {
            return;
        }
        // SslStream does not send an alert on all systems. Without one, Kafka's clients would take the close
        // for a network failure and retry until their timeout. With TLS 1.3 they expect an encrypted alert
        // and report a bad record, which also ends their attempt.
        var lacksAlert = _peer is { Problem: not null, IsAlerted: false };
        _transport.Send(lacksAlert ? BadCertificate : CollectionsMarshal.AsSpan(output));
        // A step that has read bytes and written none waits for the rest of a message.
        var isCostly = _handshakeBytes > (output.Count == 0 ? 0 : NetLimits.CheapHandshakeBytes);
        _beganAt ??= output.Count > 0 ? _shard.Now : null;
        output.Clear();
        _network.Handshakes.RemoveCostly(this);
        if (_handshake!.IsCompleted && Try(_handshake.GetAwaiter().GetResult))
        {
            _transport.HeldBack = null;
            Encrypt();
        }
        else if (isCostly && !_isClosed)
        {
            _network.Handshakes.AddCostly(this);
        }
        Decrypt();
    }

    /// <summary>
    /// Passes decrypted bytes to the engine, and lets the socket receive once all are read.
    /// </summary>
    private void Decrypt()
    {
        while (IsEstablished && !_isPaused && !_isClosed && TryRead(out var count))
        {
            if (count == 0)
            {
                Close(CloseReason.Remote);
                return;
            }
            _hasDecrypted = true;
            _sink!.OnReceived(count);
        }
        if (!_isPaused && !_isClosed && _lent is null && _transport.Unread.IsEmpty)
        {
            _socket.ResumeReading();
        }
    }

    /// <summary>
    /// Returns false if no whole record has arrived. A count of 0 means that the peer has closed.
    /// </summary>
    private bool TryRead(out int count)
    {
        count = 0;
        try
        {
            _transport.Resume();
            _probe ??= _stream.ReadAsync(Memory<byte>.Empty).AsTask();
            if (_probe is not { IsCompleted: true } probe)
            {
                return false;
            }
            _probe = null;
            probe.GetAwaiter().GetResult();
            count = _stream.Read(_sink!.ReceiveBuffer().Span);
            return true;
        }
        catch (Exception error) when (IsOfTls(error))
        {
            Fail(error);
            return false;
        }
    }

    private void Add(in SendPiece piece)
    {
        if (_isClosed || piece.Count == 0)
        {
            piece.Release();
            return;
        }
        _unsent.Add(piece);
        if (!_isEncryptPosted)
        {
            _isEncryptPosted = true;
            _shard.Post(this, EncryptToken);
        }
    }

    private void Encrypt()
    {
        var chunk = _network.Plaintext;
        while (IsEstablished && !_isClosed && !_unsent.IsEmpty
            && _socket.UnsentBytes < NetLimits.TlsUnsentMaxBytes)
        {
            chunk.ResetWrittenCount();
            if (!_unsent.TryCopyTo(chunk, NetLimits.TlsChunkBytes))
            {
                _shard.Trace.Mark("net.file-unreadable");
                End(CloseReason.Reset);
                return;
            }
            try
            {
                _stream.Write(chunk.WrittenSpan);
            }
            catch (Exception error) when (IsOfTls(error))
            {
                Fail(error);
            }
        }
    }

    private bool Try(Action step)
    {
        try
        {
            step();
            return true;
        }
        catch (Exception error) when (IsOfTls(error))
        {
            Fail(error);
            return false;
        }
    }

    /// <summary>SslStream reports bad input by many types of exception. None may stop the shard.</summary>
    private static bool IsOfTls(Exception error) => error is not InvariantException;

    private void Fail(Exception error)
    {
        if (!_hasDecrypted)
        {
            _peer.Problem ??= TlsPeer.Explain(error, IsEstablished);
        }
        End(_hasDecrypted ? CloseReason.Reset : CloseReason.Authentication);
    }

    private void End(CloseReason reason)
    {
        _isClosed = true;
        _socket.Close(reason);
    }
}
