using System;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>Follows the commits of a PostgreSQL. Disposing closes its session until the next read.</summary>
internal interface IWalReader : IDisposable
{
    /// <summary>The name that the programs use for its database.</summary>
    string Database { get; }

    /// <summary>Called outside fibers after each step of the server, while no backend runs.</summary>
    void Read();

    /// <summary>Called on the simulator's thread after a batch, and after all sessions have ended.</summary>
    void Notify();
}
