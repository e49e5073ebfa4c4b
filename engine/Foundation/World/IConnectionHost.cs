namespace Testbed.Foundation;

/// <summary>Receives new incoming and outgoing connections from the network.</summary>
public interface IConnectionHost
{
    /// <summary>
    /// Called when a connection is established. Returns the sink for its events. The token is the one passed
    /// to <see cref="INetwork.Connect"/>, or 0 for an accepted connection.
    /// </summary>
    IConnectionSink OnOpened(IConnection connection, long token);

    /// <summary>Called when the connect attempt with this token has failed.</summary>
    void OnConnectFailed(long token, CloseReason reason);
}
