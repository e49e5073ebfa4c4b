using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;

namespace Testbed.Testing.Simulation.Http;

/// <summary>A destination of requests that outlives crashes: a service, or a fake of the test.</summary>
internal sealed class HttpSite(NodeId machine, IRunService? service)
{
    private const int ClosedPort = 1;

    private readonly List<SimulatedHttpServer> _servers = [];    // of the latest start that has listened

    public NodeId Machine => machine;

    /// <summary>Null for a fake.</summary>
    public IRunService? Service => service;

    /// <summary>The addresses that the test has given.</summary>
    public List<HttpAddress> Given { get; } = [];

    public bool IsListening => _servers.Exists(static server => server.IsListening);

    /// <summary>True if the service should run, but does not listen.</summary>
    public bool IsStarting => !IsListening && service is { IsRunning: true } or { IsAwaited: true };

    /// <summary>True if the service may yet listen at an address that is not known so far.</summary>
    public bool MayAddAddress => IsStarting && _servers.Count == 0 && MayBeWebProgram;

    private bool MayBeWebProgram => service?.Host is not { } host
        || host.Calls.StartedAt == host.World.Now
        || host.Process.Entry?.GetReferencedAssemblies().Any(
            static one => one.Name!.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal)) == true;

    public void Add(SimulatedHttpServer server)
    {
        _servers.RemoveAll(static old => !old.IsListening);
        _servers.Add(server);
    }

    public bool Binds(HttpAddress address) => _servers.Exists(server => server.Addresses.Contains(address));

    /// <summary>Maps a URL to a port of the machine. Its port chooses among several servers.</summary>
    public int PortFor(Uri uri) => _servers.Where(static server => server.IsListening)
        .OrderByDescending(server => server.Addresses.Any(address => address.Port == uri.Port))
        .FirstOrDefault()?.Port ?? ClosedPort;
}
