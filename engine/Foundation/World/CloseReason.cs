namespace Testbed.Foundation;

/// <summary>Why a connection ended or could not be made.</summary>
public enum CloseReason
{
    /// <summary>This side closed it.</summary>
    Local,

    /// <summary>The peer closed it in an orderly way, after sending all its data.</summary>
    Remote,

    /// <summary>The peer reset the connection, or the network dropped it.</summary>
    Reset,

    /// <summary>No process is listening at the address.</summary>
    Refused,

    /// <summary>The host name is unknown, or there is no route to the host.</summary>
    Unreachable,

    /// <summary>A deadline expired.</summary>
    Timeout,

    /// <summary>This side closed it because the peer sent a malformed message.</summary>
    Malformed,

    /// <summary>The TLS handshake or the SASL login failed. A retry would fail in the same way.</summary>
    Authentication,

    /// <summary>The broker has turned the client away, because it waits for its controllers.</summary>
    NoQuorum,
}
