using System;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The host and the port in a program's connection string.</summary>
internal sealed record ListenAddress
{
    /// <param name="host">A name or an IP address. All names of the own machine are equal.</param>
    /// <param name="port">The TCP port.</param>
    public ListenAddress(string host, int port)
    {
        Host = host is "127.0.0.1" or "::1" or "[::1]" ? "localhost" : host.ToLowerInvariant();
        Port = port;
    }

    public string Host { get; }

    public int Port { get; }

    /// <summary>Reads "db" or "db:5432". Returns null for null, which stands for any address.</summary>
    public static ListenAddress? Parse(string? address, ServerProduct product)
    {
        if (address is null)
        {
            return null;
        }
        if (!Uri.TryCreate($"tcp://{address.Trim()}", UriKind.Absolute, out var uri)
            || uri is not { UserInfo: "", PathAndQuery: "/", Fragment: "", Host: not "" })
        {
            throw new ArgumentException(
                $"{product.Call} needs the host and the port of the program's connection string, such as "
                    + $"\"db:{product.DefaultPort}\". Leave the address out to serve any.",
                nameof(address));
        }
        return new ListenAddress(uri.Host, uri.Port < 0 ? product.DefaultPort : uri.Port);
    }

    public override string ToString() => $"{Host}:{Port}";
}
