using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>A consumer that has called Consume, as faults and the search see it.</summary>
internal interface IPollingConsumer
{
    GroupOptions Group { get; }

    bool HasJoined { get; }

    bool IsClosed { get; }

    /// <summary>Called by a fault. Adds another member to the group for this time.</summary>
    EngineTask Rebalance(long forMs);
}
