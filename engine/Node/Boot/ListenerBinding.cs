using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Requests;
using Testbed.Node.Settings;

namespace Testbed.Node.Boot;

/// <summary>
/// Binds the node's listeners. This runs before any disk access, so a port conflict leaves the log
/// directories unchanged.
/// </summary>
internal static class ListenerBinding
{
    /// <param name="shard">Provides the network.</param>
    /// <param name="listeners">The listeners to bind.</param>
    /// <param name="server">Accepts the connections.</param>
    /// <param name="ports">Receives the bound port of each listener.</param>
    /// <returns>An error message, or null if all listeners are bound.</returns>
    public static string? Bind(
        IShard shard, IReadOnlyList<Listener> listeners, RequestServer server, List<int> ports)
    {
        for (var i = 0; i < listeners.Count; i++)
        {
            var result = shard.Network.Listen(AddressOf(listeners[i], listeners), server.Host(i));
            if (result.Status != ListenStatus.Listening)
            {
                return Problem(listeners[i], listeners.Take(i), result.Status);
            }
            ports.Add(result.Port);
        }
        return null;
    }

    /// <summary>
    /// Returns the address to bind. As in Java, 0.0.0.0 also accepts IPv6 clients, unless another listener
    /// has an IPv6 address with the same port.
    /// </summary>
    private static NetworkAddress AddressOf(Listener listener, IReadOnlyList<Listener> all) =>
        listener.IsOnEveryAddress && !all.Any(listener.IsBesideIPv6)
            ? listener.Address with { Host = "" }
            : listener.Address;

    private static string Problem(
        Listener listener, IEnumerable<Listener> bound, ListenStatus status) => status switch
    {
        ListenStatus.AddressInUse when bound.FirstOrDefault(listener.HasPortOf) is { } other =>
            $"listeners: {listener} and {other} bind the same address; give each a port of its own",
        ListenStatus.AddressInUse =>
            $"listeners: {listener} is in use by another program; stop it or choose another port",
        ListenStatus.PermissionDenied =>
            $"listeners: {listener} may not be bound by this user; choose a port above 1023",
        _ => $"listeners: {listener} cannot be bound: the host is unknown or not an address of this machine; "
            + "use a local address, or an empty host to bind all interfaces",
    };
}
