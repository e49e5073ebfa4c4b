using System;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>A service over all its starts, as faults and servers see it.</summary>
internal interface IRunService
{
    string Name { get; }

    NodeId Machine { get; }

    /// <summary>The latest start; null before the first one.</summary>
    ProcessHost? Host { get; }

    bool IsRunning { get; }

    /// <summary>True if the service is down and will start again by itself.</summary>
    bool IsAwaited { get; }

    /// <summary>Called by a fault. Sends SIGTERM, and SIGKILL after the grace period.</summary>
    void Deploy(long graceMs);

    /// <summary>Called for an exception that ends the service. Returns true if a fault explains it.</summary>
    bool TryExcuse(Exception error);
}
