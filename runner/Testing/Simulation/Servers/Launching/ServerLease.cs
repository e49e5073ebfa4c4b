using System;
using System.Threading;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The right of one run to use a real server.</summary>
internal sealed class ServerLease : IDisposable
{
    private readonly ServerPool? _pool;
    private PrivateServer? _server;    // null for a shared server, and once the lease has ended

    public ServerLease(ServerAddress shared) => Address = shared;

    public ServerLease(PrivateServer server, ServerPool pool) =>
        (Address, _server, _pool) = (server.Address, server, pool);

    public ServerAddress Address { get; }

    /// <summary>Ends a private server that later runs cannot use. A shared server keeps running.</summary>
    public void Discard() => Interlocked.Exchange(ref _server, null)?.Dispose();

    /// <summary>Returns a private server to its pool.</summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _server, null) is { } server)
        {
            _pool!.Return(server);
        }
    }
}
