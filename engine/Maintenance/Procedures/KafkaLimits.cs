using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;

namespace Testbed.Maintenance.Procedures;

/// <summary>Checks that a release of Kafka could start on the directories of a cluster.</summary>
/// <param name="Release">The release's name, such as 4.3.</param>
/// <param name="LaterRelease">
/// Returns words such as "share.version=2 needs Kafka 4.4" if this release lacks the finalized level.
/// </param>
internal sealed record KafkaLimits(string Release, Func<FeatureDescription, string?> LaterRelease)
{
    private const int NamesMax = 5;

    public void Require(FeatureLevels levels, IReadOnlyList<ConfigDescription> topics)
    {
        var later = levels.Features.Select(LaterRelease).OfType<string>().ToList();
        if (later.Count > 0)
        {
            throw new MaintenanceException(
                StopCause.TooNewForKafka,
                $"Kafka {Release} would not start: {string.Join(", ", later)}. Lower the levels with testbed "
                    + "features downgrade, or name a later Kafka. metadata.version cannot be lowered");
        }
        var tiered = topics.Where(IsTiered).Select(static it => it.Name).ToList();
        if (tiered.Count > 0)
        {
            throw new MaintenanceException(
                StopCause.TooNewForKafka,
                "these topics are tiered, so Kafka cannot start on the directories: "
                    + $"{HealthRules.Named(tiered, NamesMax)}. Copy the topics to a Kafka cluster instead");
        }
        if (levels.Features.Any(static it => it is { Name: Features.TieredStorage, Finalized: > 0 }))
        {
            throw new MaintenanceException(
                StopCause.TooNewForKafka,
                "the metadata still has entries of tiered topics, so Kafka cannot start on the directories. "
                    + "Copy the topics to a Kafka cluster instead");
        }
    }

    private static bool IsTiered(ConfigDescription topic) => topic.Entries.Any(static it =>
        it.Name == "remote.storage.enable" && "true".Equals(it.Value, StringComparison.OrdinalIgnoreCase));
}
