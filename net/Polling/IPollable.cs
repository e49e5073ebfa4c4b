namespace Testbed.Net;

/// <summary>The owner of a socket that a poller watches.</summary>
internal interface IPollable
{
    /// <summary>
    /// Called on the shard thread when the socket is ready. The socket's state may have changed since the
    /// poll, which the next socket call reveals.
    /// </summary>
    void OnReady(PollEvents events);

    /// <summary>Called when the shard stops. Closes the socket without notifying the engine.</summary>
    void Abandon();
}
