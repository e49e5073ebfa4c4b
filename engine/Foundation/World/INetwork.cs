namespace Testbed.Foundation;

/// <summary>
/// Provides TCP-like connections, real or simulated. The engine handles framing, pipelining and
/// back-pressure. Every callback runs on the owning shard as a separate unit of work.
/// </summary>
public interface INetwork
{
    /// <summary>
    /// Accepts connections at <paramref name="at"/> for the lifetime of the shard. Port 0 picks a free port.
    /// </summary>
    ListenResult Listen(NetworkAddress at, IConnectionHost host);

    /// <summary>
    /// Starts connecting. The callback object <paramref name="host"/> receives the outcome with
    /// <paramref name="token"/> later, never within this call.
    /// </summary>
    void Connect(NetworkAddress to, IConnectionHost host, long token, Instant deadline);
}

/// <summary>Receives new incoming and outgoing connections from the network.</summary>
public interface IConnectionHost
{
    /// <summary>True for a listener that serves other nodes, beside another listener for clients.</summary>
    internal bool IsForNodes => false;

    /// <summary>Returns the network shard for a step of a TLS handshake; null for the main shard.</summary>
    /// <param name="isCrowd">True if many handshakes are waiting.</param>
    internal IShard? ShardForHandshake(bool isCrowd) => null;

    /// <summary>
    /// Called when a connection is established. Returns the sink for its events. The token is the one passed
    /// to <see cref="INetwork.Connect"/>, or 0 for an accepted connection.
    /// </summary>
    IConnectionSink OnOpened(IConnection connection, long token);

    /// <summary>Called when the connect attempt with this token has failed.</summary>
    void OnConnectFailed(long token, CloseReason reason);
}

/// <summary>
/// The result of <see cref="INetwork.Listen"/>. <paramref name="Port"/> is the bound port, which matters if
/// port 0 was requested. It is 0 after a failure.
/// </summary>
public readonly record struct ListenResult(ListenStatus Status, int Port);

/// <summary>The status of an attempt to listen.</summary>
public enum ListenStatus
{
    Listening,
    AddressInUse,
    AddressUnavailable,
    PermissionDenied,
}
