using Testbed.Sim.Faults;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>A database server, as the faults at its calls see it.</summary>
internal interface ICalledServer
{
    /// <summary>The product's name, for the story.</summary>
    string Name { get; }

    /// <summary>True if a client waits for messages, and may not notice the end of its connection.</summary>
    bool HasListeners { get; }

    /// <summary>Called on a fiber. Ends all connections, as a failover or an administrator does.</summary>
    void DropConnections();

    /// <summary>Called on a fiber. Also refuses new connections for a time. The data stays.</summary>
    void Restart(long downMs, CallFailure how);
}
