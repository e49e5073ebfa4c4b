using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Stops;

/// <summary>Finds the nodes that run now. The cluster lists a dead node for some seconds.</summary>
internal static class NodeProbe
{
    /// <exception cref="MaintenanceException">The quorum does not answer.</exception>
    public static async EngineTask<List<int>> Running(
        ClusterQueries queries, HealthCheck now, IReadOnlyList<int> nodes)
    {
        var live = nodes.Any(id => now.Voter(id) is not null)
            ? (await VoterProbe.Run(queries, except: -1)).Live
            : [];
        return [.. nodes.Where(id => now.Voter(id) is null ? !now.Misses(id) : live.Contains(id))];
    }

    /// <summary>Returns null if the cluster does not answer.</summary>
    public static async EngineTask<List<int>?> TryRunning(ClusterQueries queries, IReadOnlyList<int> nodes)
    {
        try
        {
            return await HealthCheck.Run(queries) is { Quorum: not null } now
                ? await Running(queries, now, nodes)
                : null;
        }
        catch (MaintenanceException)
        {
            return null;
        }
    }
}
