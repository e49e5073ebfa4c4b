using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Channels;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>
/// One end of a simulated TCP connection for HTTP or to a database. Only a ticket for each message travels
/// over it, so the message meets all network faults, and its text stays out of the run's hash.
/// </summary>
/// <remarks>
/// The network reads Kafka's frames, so a ticket is a frame with an unknown API key:
/// <code>size int32 | -1 int32 | number int32 | -1 int32</code>
/// </remarks>
internal sealed class TicketWire(ProcessHost host) : IConnectionHost, IConnectionSink
{
    private const int TicketBytes = 16;
    private const int NumberAt = 8;

    private readonly Channel<CarriedMessage> _inbox = Channel.CreateUnbounded<CarriedMessage>();
    private readonly InTransit _transit = host.Parts.Get(static () => new InTransit());
    private readonly byte[] _ticket = new byte[TicketBytes];
    private IConnection? _connection;
    private int _receivedBytes;
    private bool _isClosed;

    /// <summary>The message to send as soon as the connection is open.</summary>
    public CarriedMessage? First { get; init; }

    /// <summary>Gets the messages on the simulator's thread, instead of <see cref="Receive"/>.</summary>
    public Action<CarriedMessage>? Handler { get; set; }

    public bool IsClosed => _isClosed;

    public bool WasOpened => _connection is not null;

    private bool MayAct => host.Process is { IsOver: false, IsAlive: true, Scheduler.IsUnderControl: true };

    /// <summary>Returns the next message. The last one is a <see cref="WireClosed"/>.</summary>
    public ValueTask<CarriedMessage> Receive(CancellationToken cancellation) =>
        _inbox.Reader.ReadAsync(cancellation);

    public void Send(CarriedMessage message)
    {
        if (_isClosed || !MayAct)
        {
            return;
        }
        var lease = host.Process.Shard.Buffers.Rent(TicketBytes);
        lease.Span[..TicketBytes].Fill(byte.MaxValue);
        BinaryPrimitives.WriteInt32BigEndian(lease.Span, TicketBytes - sizeof(int));
        BinaryPrimitives.WriteInt32BigEndian(lease.Span[NumberAt..], ++_transit.LastNumber);
        _transit.Messages.Add(_transit.LastNumber, message);
        _connection!.Send(lease, 0, TicketBytes);
    }

    public void Close()
    {
        if (!_isClosed && MayAct)
        {
            _isClosed = true;
            _connection?.Close(CloseReason.Local);
        }
    }

    public IConnectionSink OnOpened(IConnection connection, long token)
    {
        _connection = connection;
        if (_isClosed)
        {
            connection.Close(CloseReason.Local);
        }
        else if (First is not null)
        {
            Send(First);
        }
        return this;
    }

    public void OnConnectFailed(long token, CloseReason reason) => OnClosed(reason);

    public Memory<byte> ReceiveBuffer() => _ticket.AsMemory(_receivedBytes);

    public void OnReceived(int count)
    {
        _receivedBytes = (_receivedBytes + count) % TicketBytes;
        if (_receivedBytes == 0)
        {
            var number = BinaryPrimitives.ReadInt32BigEndian(_ticket.AsSpan(NumberAt));
            _transit.Messages.Remove(number, out var message);
            Deliver(message!);
        }
    }

    public void OnDrained()
    {
    }

    public void OnClosed(CloseReason reason)
    {
        _isClosed = true;
        Deliver(new WireClosed(reason));
    }

    private void Deliver(CarriedMessage message) => (Handler ?? Queue)(message);

    private void Queue(CarriedMessage message) => host.Process.Spawn(() => _inbox.Writer.TryWrite(message));

    private sealed class InTransit
    {
        public Dictionary<int, CarriedMessage> Messages { get; } = [];

        public int LastNumber { get; set; }
    }
}

/// <summary>A message that a <see cref="TicketWire"/> carries.</summary>
internal abstract record CarriedMessage;

/// <summary>The last message at each end, also if the connection has never opened.</summary>
internal sealed record WireClosed(CloseReason Reason) : CarriedMessage;
