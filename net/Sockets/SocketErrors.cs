using System.Net.Sockets;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>Maps socket errors to the engine's status codes.</summary>
internal static class SocketErrors
{
    public static ListenStatus ListenStatusOf(SocketError error) => error switch
    {
        SocketError.AddressAlreadyInUse => ListenStatus.AddressInUse,
        SocketError.AccessDenied => ListenStatus.PermissionDenied,
        _ => ListenStatus.AddressUnavailable,
    };

    /// <summary>Returns the result of a non-blocking connect (SO_ERROR).</summary>
    public static SocketError PendingOn(Socket socket) =>
        (SocketError)(int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;

    public static CloseReason ConnectFailureOf(SocketError error) => error switch
    {
        SocketError.ConnectionRefused or SocketError.ConnectionReset => CloseReason.Refused,
        SocketError.TimedOut => CloseReason.Timeout,
        _ => CloseReason.Unreachable,
    };

    /// <summary>
    /// Returns true for a transient accept error, such as an empty backlog or a connection that was already
    /// aborted. The listener itself is still healthy.
    /// </summary>
    public static bool IsPassingAcceptError(SocketError error) =>
        error is SocketError.WouldBlock
            or SocketError.ConnectionAborted
            or SocketError.ConnectionReset
            or SocketError.Interrupted;
}
