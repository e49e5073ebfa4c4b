using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>The addresses at which other nodes reach this node's controller.</summary>
/// <param name="listeners">The controller listeners.</param>
/// <param name="advertised">Their entries in advertised.listeners, which are optional.</param>
internal sealed class OwnController(IReadOnlyList<Listener> listeners, IReadOnlyList<Listener> advertised)
{
    /// <summary>The advertised address of each listener, or its bind address if it has none.</summary>
    public IReadOnlyList<Listener> Advertised { get; } =
        [.. listeners.Select(one => advertised.FirstOrDefault(other => other.Name == one.Name) ?? one)];

    /// <summary>True when the address can only mean this controller.</summary>
    public bool IsAt(NetworkAddress address, string hostName) =>
        Advertised.Any(one => one.Address == address)
        || listeners.Any(one => one.Address.Port == address.Port
            && (one.Address.Host == address.Host
                || (one.IsOnEveryAddress && (address.Host == hostName || IsLoopback(address.Host)))
                || (IsLoopback(one.Address.Host) && IsLoopback(address.Host))));

    public static bool IsLoopback(string host) =>
        host is "localhost" or "::1" || host.StartsWith("127.", StringComparison.Ordinal);
}
