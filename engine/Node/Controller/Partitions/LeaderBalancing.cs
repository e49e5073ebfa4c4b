using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>
/// Moves leadership back to preferred replicas that are in sync (auto.leader.rebalance.enable).
/// </summary>
internal static class LeaderBalancing
{
    /// <summary>
    /// Runs a limited number of elections. Returns true if more remain, so that the caller should call again
    /// soon.
    /// </summary>
    public static bool Step(MetadataDraft draft)
    {
        var count = 0;
        foreach (var topic in draft.Image.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var preferred = partition.Replicas[0];
                if (partition.Leader.Value == preferred
                    || !partition.Isr.Contains(preferred)
                    || draft.Image.Broker(new NodeId(preferred)) is not { IsActive: true }
                    || FullLeaders.HasTighterPreferred(draft, partition)
                    || UnfitLeaders.Problem(draft, topic.Id, partition, preferred) is not null)
                {
                    continue;
                }
                if (count == draft.Settings.Knobs.ElectionsPerStep)
                {
                    return true;
                }
                var rules = PartitionChanges.Rules(draft, topic, partition) with
                {
                    Election = ElectionKind.Preferred,
                };
                PartitionChanges.Make(draft, topic, partition, rules);
                count++;
            }
        }
        return false;
    }
}
