using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Tiers;

namespace Testbed.Node.Requests;

/// <summary>Lists the problems of a broker's tiered storage.</summary>
internal static class TierTroubles
{
    private const string Effect =
        "Until then, old records cannot be read, and local segments are not deleted";

    public static IEnumerable<NodeTrouble> Of(TieredStorage tiers)
    {
        if (tiers.Context?.Store is not { } store)
        {
            return [];
        }
        if (store.Failure is { } failure)
        {
            var words = $"the object store {store.Name} fails: {failure}";
            return [new(NodeTrouble.StoreFailing, store.Name, words, $"Repair the store. {Effect}")];
        }
        if (tiers.Context.Roster.IsLost)
        {
            var words = $"the object store {store.Name} lacks the objects that this broker has seen";
            var fix = "Correct remote.log.storage.url or mount its volume, and restart. If the objects are "
                + $"lost for good, delete {StoreReceipt.FileName} in each log directory. {Effect}";
            return [new(NodeTrouble.StoreFailing, store.Name, words, fix)];
        }
        var troubles = tiers.Leaders.SelectMany(OfLeader).ToList();
        if (store.IsSlow)
        {
            var words = $"the object store {store.Name} takes more than 10 s for a request";
            troubles.Add(new(NodeTrouble.StoreSlow, store.Name, words, "Check the store and the network"));
        }
        return troubles;
    }

    private static IEnumerable<NodeTrouble> OfLeader(TierLeader leader)
    {
        var name = leader.Partition.Name.ToString();
        if ((leader.Problem ?? leader.Upkeep.Problem) is { } problem)
        {
            yield return new(
                NodeTrouble.TaskStopped,
                name,
                $"{name} is not uploaded: {problem}",
                "Restore a damaged object from a backup of the store. If a local file is damaged, let "
                    + "another replica lead");
        }
        if (leader.Upkeep.Stranger is { } broker)
        {
            yield return new(
                NodeTrouble.TaskStopped,
                name,
                $"uploaded segments of {name} stay on disk: broker {broker} has not written to this store",
                "Give all brokers the same store in remote.log.storage.url. A folder must be shared");
        }
        if (leader.Reads.Damage is { } damage)
        {
            yield return new(
                NodeTrouble.ObjectDamaged,
                name,
                $"old records of {name} cannot be read: {damage}",
                "Restore the object from a backup of the store, or delete its records");
        }
    }
}
