using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a partition is assigned to a member only after its previous owner has revoked it (KIP-848).
/// </summary>
internal sealed class GivenUpFirst : IGroupPromise
{
    public const string PromiseId = "G2";

    public string Id => PromiseId;

    public string? Judge(in GroupChange change)
    {
        var owners = new SortedDictionary<(Uuid Topic, int Partition), string>();
        foreach (var (id, has) in change.After.Consumers)
        {
            foreach (var topic in has.AssignedPartitions.Concat(has.PartitionsPendingRevocation))
            {
                foreach (var partition in topic.Partitions)
                {
                    if (!owners.TryAdd((topic.TopicId, partition), id))
                    {
                        return $"{topic.TopicId}-{partition} is assigned to {id}, but "
                            + $"{owners[(topic.TopicId, partition)]} has not revoked it";
                    }
                }
            }
        }
        return null;
    }
}
