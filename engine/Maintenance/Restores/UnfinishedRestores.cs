using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Restores;

/// <summary>Warns of topics that look ordinary to clients, but lack records of their restore.</summary>
internal static class UnfinishedRestores
{
    public const string Kind = "restore-unfinished";

    /// <summary>Finds nothing for a user who may not see the topics' settings.</summary>
    public static async EngineTask<List<ClusterProblem>> Find(ClusterQueries queries, HealthCheck check)
    {
        var names = check.Topics.Select(static it => it.Name).ToList();
        var configs = new ConfigAdmin(queries.Client) { Keys = [.. RestoreTarget.Unchanging.Keys] };
        var described = await configs.Describe(ConfigResourceKind.Topic, names, ClusterQueries.TimeoutMs);
        return
        [
            .. from topic in described.Value ?? []
               where RestoreTarget.IsUnfinished(topic.Entries)
               select new ClusterProblem(
                   Kind,
                   $"the restore of topic {topic.Name} is running, or was interrupted",
                   "If it has ended, run it again, or delete the topic"),
        ];
    }
}
