using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Real;

/// <summary>
/// Real nodes, as a world that runs in real time sees them. Each has a stand-in: a simulated machine that
/// relays its connections to real sockets.
/// </summary>
internal interface IRealCluster
{
    /// <summary>The bootstrap servers and the login of all clients.</summary>
    ClusterOptions Clients { get; }

    /// <summary>Null if the nodes belong to someone else, and must not be disturbed.</summary>
    IFaultTarget? FaultTarget { get; }

    /// <summary>The watcher calls this for each broker in a Metadata response.</summary>
    SimNode StandIn(NetworkAddress broker);
}
