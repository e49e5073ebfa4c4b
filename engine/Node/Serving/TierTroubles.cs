using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Tiers;

namespace Testbed.Node.Serving;

/// <summary>Lists the problems of a broker's tiered storage.</summary>
internal static class TierTroubles
{
    private const string Effect =
        "Until then, old records cannot be read, and local segments are not deleted";

    private const string Decide = "Run `testbed store continue --as copy` in a clone. Run `testbed store "
        + "continue --as original` in the cluster that keeps the store, as after a restore";

    public static IEnumerable<NodeTrouble> Of(TieredStorage tiers) => tiers.Context switch
    {
        null => [],
        { Guard: { HasConflict: false, IsDisputed: false }, Disks.AwaitsDecision: true, Store: var store } =>
            [OfCopies(store.Name), .. OfStore(tiers, store)],
        { Guard: { AwaitsDecision: true } guard, Store: var store } =>
            [OfConflict(store.Name, guard.HasConflict), .. OfStore(tiers, store)],
        { Store: var store } => OfStore(tiers, store),
    };

    public static NodeTrouble OfConflict(string store, bool differs) => new(
        NodeTrouble.StoreConflict,
        store,
        differs
            ? $"the object store {store} does not match this cluster: its disks are from a backup, a clone "
                + "or its original has used the store, or the store is an outdated copy. The cluster uploads "
                + "nothing, and deletes no tiered record"
            : $"a second cluster, which is a clone or its original, uses the object store {store}. "
                + "This one deletes no record there",
        $"{Decide}. Complete an outdated copy first");

    private static NodeTrouble OfCopies(string store) => new(
        NodeTrouble.StoreConflict,
        store,
        "this cluster has started from copies of its directories, so its original may still need the object "
            + $"store {store}. It deletes no record there",
        Decide);

    private static List<NodeTrouble> OfStore(TieredStorage tiers, WatchedStore store)
    {
        if (store.Failure is { } failure)
        {
            var words = $"the object store {store.Name} fails: {failure}";
            var fix = store.RefusesOnlyWrites
                ? "Repair the store, or lower the retention if it is full. Until then, nothing is uploaded"
                : $"Repair the store. {Effect}";
            return [new(NodeTrouble.StoreFailing, store.Name, words, fix)];
        }
        if (tiers.Context!.Roster.IsLost)
        {
            var words = $"the object store {store.Name} lacks the objects that this broker has seen";
            var fix = "Correct remote.log.storage.url or mount its volume, and restart. If the objects are "
                + $"lost for good, delete {StoreReceipt.FileName} in each log directory. {Effect}";
            return [new(NodeTrouble.StoreFailing, store.Name, words, fix)];
        }
        var troubles = tiers.Leaders.SelectMany(OfLeader).ToList();
        if (tiers.Leaders.Any(static it => it.IsCopying && !it.Guard.HasConflict))
        {
            var words = $"this cluster still copies the objects of its original in {store.Name}";
            troubles.Add(new(NodeTrouble.StoreCopying, store.Name, words, "Wait, and keep those objects"));
        }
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
        if ((leader.Problem ?? leader.Upkeep.Problem) is { } problem && !leader.Guard.HasConflict)
        {
            var words = $"{name} is not uploaded: {problem}";
            yield return new(NodeTrouble.TaskStopped, name, words, FixOf(leader, problem));
        }
        if (leader.Upkeep.Stranger is { } broker)
        {
            yield return new(
                NodeTrouble.TaskStopped,
                name,
                $"uploaded segments of {name} stay on disk: broker {broker} has not written to this store",
                "Give all brokers the same store in remote.log.storage.url. A folder must be shared");
        }
        if ((leader.Reads.Damage ?? leader.Upkeep.Damage ?? leader.Scrub.Damage) is { } damage)
        {
            yield return new(
                NodeTrouble.ObjectDamaged,
                name,
                $"old records of {name} cannot be read: {damage}",
                "Restore the object from a backup of the store, or delete its records");
        }
    }

    private static string FixOf(TierLeader leader, string problem) => problem switch
    {
        TierLeader.LacksMark or TierTakeover.AwaitsFollowers => "Start the nodes that are down",
        TierTakeover.LacksManifest => $"Copy {leader.Own.Keys.Folder} from the earlier store or a backup. "
            + $"{Effect}. To give up the missing records, run `testbed store continue --as original`",
        _ => "Restore a damaged object from a backup of the store. If a local file is damaged, let another "
            + "replica lead",
    };
}
