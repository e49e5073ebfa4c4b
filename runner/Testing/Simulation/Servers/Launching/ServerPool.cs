using System;
using System.Collections.Concurrent;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// Keeps the private servers that no run is using. It grows to the number of tests that run in parallel.
/// </summary>
internal sealed class ServerPool(Func<PrivateServer> start)
{
    private readonly ConcurrentStack<PrivateServer> _idle = new();

    /// <summary>Blocks in real time if it has to start a server.</summary>
    public ServerLease Rent()
    {
        while (_idle.TryPop(out var server))
        {
            if (server.IsRunning)
            {
                return new ServerLease(server, this);
            }
            server.Dispose();
        }
        return new ServerLease(start(), this);
    }

    public void Return(PrivateServer server) => _idle.Push(server);
}
