using System.Collections.Generic;

namespace Testbed.Testing.Simulation.Calls;

/// <summary>A client of a service that may have work left.</summary>
internal interface IBusyClient
{
    /// <summary>Called between events. Describes the remaining work, or returns null.</summary>
    /// <param name="all">The open clients of all running services.</param>
    string? Unfinished(IReadOnlyList<IBusyClient> all);
}
