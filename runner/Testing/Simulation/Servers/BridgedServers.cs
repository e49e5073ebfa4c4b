using System;
using System.Collections.Generic;
using System.Linq;
using System.Net;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Stage;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The database servers of a run, and the names under which programs find them.</summary>
internal sealed class BridgedServers : IDisposable
{
    private readonly List<BridgedServer> _all = [];
    private readonly List<string> _names = [];    // the host names that programs have resolved

    public IReadOnlyList<BridgedServer> All => _all;

    /// <summary>The clients that use TCP keepalive, and so notice a server that has vanished.</summary>
    public HashSet<(ProcessHost Client, ServerProduct Product)> KeptAlive { get; } = [];

    /// <summary>Reads the variables that name shared servers. Testbed's own tests replace it.</summary>
    public Func<string, string?> Variable { get; set; } = Environment.GetEnvironmentVariable;

    /// <summary>True while a server holds the locks of a client that is gone.</summary>
    public bool HasOrphans => _all.Exists(static server => server.HasOrphans);

    public static BridgedServers Of(PartSet parts) => parts.Get(static () => new BridgedServers());

    public void Add(BridgedServer server)
    {
        if (_all.Find(one => one.Address == server.Address
            && (one.Address is not null || one.Product == server.Product)) is { } other)
        {
            throw new InvalidOperationException(
                $"{other.Product.Call} already serves {other.Address?.ToString() ?? "any address"}. "
                + "Give each server the address that its programs use.");
        }
        _all.Add(server);
    }

    /// <summary>Gives each name its own address in 198.18.0.0/15, which is reserved for tests.</summary>
    public IPAddress Resolve(string name)
    {
        if (IPAddress.TryParse(name, out var literal))
        {
            return literal;
        }
        if (!_names.Contains(name))
        {
            _names.Add(name);
        }
        return AddressAt(_names.IndexOf(name));
    }

    /// <summary>Returns the address as the program's connection string has it.</summary>
    public ListenAddress AddressOf(EndPoint to, ServerProduct product) => to switch
    {
        DnsEndPoint named => new(named.Host, named.Port),
        IPEndPoint { Address: var address, Port: var port } => new(
            _names.Where((_, index) => AddressAt(index).Equals(address)).FirstOrDefault() ?? $"{address}",
            port),
        _ => new("localhost", product.DefaultPort),    // a Unix socket
    };

    /// <summary>A server with the exact address wins over one that serves any.</summary>
    public BridgedServer? Find(ListenAddress address, ServerProduct product) =>
        _all.Find(one => one.Product == product && one.Address == address)
        ?? _all.Find(one => one.Product == product && one.Address is null);

    /// <summary>The later servers end first, because they may use what an earlier one has rented.</summary>
    public void Dispose() => Enumerable.Reverse(_all).ToList().ForEach(static one => one.Dispose());

    private static IPAddress AddressAt(int index) =>
        new([198, 18, (byte)((index + 1) >> 8), (byte)((index + 1) & byte.MaxValue)]);
}
