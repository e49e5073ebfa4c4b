using System;

namespace Testbed.Foundation;

/// <summary>
/// Receives the events of one connection from the network. <see cref="OnClosed"/> is the last call.
/// </summary>
public interface IConnectionSink
{
    /// <summary>
    /// Returns a non-empty buffer for incoming bytes. Called just before each read, so that the sink can
    /// assemble frames without copying.
    /// </summary>
    Memory<byte> ReceiveBuffer();

    /// <summary>
    /// Called after <paramref name="count"/> bytes (at least 1) were read into the last receive buffer.
    /// </summary>
    void OnReceived(int count);

    /// <summary>Called when the send queue has become empty.</summary>
    void OnDrained();

    void OnClosed(CloseReason reason);
}
