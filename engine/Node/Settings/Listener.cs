using System;
using System.Globalization;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>One entry of `listeners` or `advertised.listeners`: NAME://host:port.</summary>
public sealed record Listener(string Name, NetworkAddress Address)
{
    private const string AnyIPv4 = "0.0.0.0";

    /// <summary>
    /// Parses one entry; returns null if it is malformed. IPv6 addresses are written in brackets.
    /// </summary>
    public static Listener? TryParse(string text)
    {
        var scheme = text.IndexOf("://", StringComparison.Ordinal);
        var colon = text.LastIndexOf(':');
        if (scheme <= 0 || colon < scheme + 3
            || !ushort.TryParse(text.AsSpan(colon + 1), CultureInfo.InvariantCulture, out var port))
        {
            return null;
        }
        var host = text[(scheme + 3)..colon];
        if (host.StartsWith('[') && host.EndsWith(']'))
        {
            host = host[1..^1];
        }
        return new Listener(text[..scheme].ToUpperInvariant(), new NetworkAddress(host, port));
    }

    /// <summary>Removes a prefix such as PLAINTEXT://, which Kafka allows before any address.</summary>
    internal static string WithoutName(string address) => address.Split("://", 2)[^1].Trim();

    /// <summary>True for an empty host or the IPv4 or IPv6 wildcard address.</summary>
    public bool IsOnEveryAddress => Address.Host is "" or AnyIPv4 or "::";

    /// <summary>Whether the listeners cannot both be bound on one machine. Port 0 never conflicts.</summary>
    public bool Overlaps(Listener other) =>
        Address.Port == other.Address.Port
        && Address.Port != 0
        && (IsOnEveryAddress || other.IsOnEveryAddress
            ? !IsBesideIPv6(other) && !other.IsBesideIPv6(this)
            : Address.Host.Equals(other.Address.Host, StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Compares only the ports, because different host names may resolve to the same address.
    /// </summary>
    public bool HasPortOf(Listener other) => Address.Port == other.Address.Port && Address.Port != 0;

    /// <summary>
    /// True if this listener is 0.0.0.0 and the other is a specific IPv6 address on the same port.
    /// </summary>
    public bool IsBesideIPv6(Listener other) =>
        Address.Host == AnyIPv4
        && other.Address.Port == Address.Port
        && other.Address.Host.Contains(':')
        && other.Address.Host != "::";

    public override string ToString() => $"{Name}://{Address}";
}
