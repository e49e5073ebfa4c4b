using System;
using System.Net;
using System.Net.Sockets;
using System.Threading.Tasks;

namespace Testbed.Net;

/// <summary>Resolves host names and starts outgoing connections.</summary>
internal static class SocketAddresses
{
    /// <summary>
    /// Returns the address to bind. "" means all interfaces, dual-stack if IPv6 is available, and "localhost"
    /// means the IPv4 loopback. An IP address is used as given. Any other name resolves to its first address,
    /// preferably IPv4. Throws SocketException for an unknown host.
    /// </summary>
    public static IPAddress ToListenAt(string host)
    {
        if (host.Length == 0)
        {
            return Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;
        }
        if (host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
        {
            return IPAddress.Loopback;
        }
        return IPAddress.TryParse(host, out var numeric) ? numeric : FirstOf(LookUp(host));
    }

    /// <summary>Resolves a host name on another thread. Returns no addresses for an unknown host.</summary>
    public static async Task<IPAddress[]> LookUpAsync(string host)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            return [];
        }
    }

    /// <summary>
    /// Starts a non-blocking connect. The socket becomes writable when the connect succeeds or fails. On an
    /// immediate failure, returns the error and a null socket.
    /// </summary>
    public static SocketError BeginConnect(IPAddress address, int port, out Socket? connecting)
    {
        connecting = null;
        Socket? socket = null;
        try
        {
            socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Blocking = false;
            if (OperatingSystem.IsWindows() && IPAddress.IsLoopback(address))
            {
                AcceptFirstRefusal(socket);
            }
            socket.Connect(new IPEndPoint(address, port));
        }
        catch (SocketException error)
            when (error.SocketErrorCode is SocketError.WouldBlock or SocketError.InProgress)
        {
            // This is the usual case: the handshake is still in progress.
        }
        catch (SocketException error)
        {
            socket?.Dispose();
            return error.SocketErrorCode;
        }
        connecting = socket;
        return SocketError.Success;
    }

    /// <summary>
    /// Windows repeats a refused SYN for two seconds, which would hide a dead broker for that long.
    /// </summary>
    private static void AcceptFirstRefusal(Socket socket)
    {
        const int InitialTimeout = unchecked((int)0x98000011);    // SIO_TCP_INITIAL_RTO
        try
        {
            // The round-trip time is "unspecified" (two bytes), and the retransmissions are "none".
            socket.IOControl(InitialTimeout, [0xFF, 0xFF, 0xFE, 0], null);
        }
        catch (SocketException)
        {
            // Wine and early versions of Windows 10 lack the option.
        }
    }

    private static IPAddress[] LookUp(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host);
        }
        catch (ArgumentException)
        {
            return [];    // the host name is too long
        }
    }

    private static IPAddress FirstOf(IPAddress[] addresses)
    {
        foreach (var address in addresses)
        {
            if (address.AddressFamily == AddressFamily.InterNetwork)
            {
                return address;
            }
        }
        return addresses.Length > 0 ? addresses[0] : throw new SocketException((int)SocketError.HostNotFound);
    }
}
