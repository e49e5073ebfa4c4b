using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Groups;

namespace Testbed.Sim.Oracles;

/// <summary>The promises about the tasks of a streams group.</summary>
internal static class StreamsPromises
{
    public const string OneOwner = "G20";
    public const string OneCopy = "G21";
    public const string Balance = "G22";
    public const string Topics = "G23";

    /// <summary>
    /// Checks the copies that members have just received. Older copies may meet in one process, because a
    /// careless member can change its process id.
    /// </summary>
    public static void CheckGrants(CoordinatorTerm term, StreamsSnapshot before, StreamsSnapshot after)
    {
        foreach (var member in after.Members)
        {
            var (id, process) = (member.Profile.Id, member.Profile.ProcessId);
            var former = before.Find(id) ?? before.FindInstance(member.Profile.InstanceId);
            var isSame = former?.Profile.Id == id || former?.Profile.ProcessId == process;
            foreach (var task in member.Held.Except(isSame ? former!.Held : []))
            {
                var owners = after.Members.Count(it => it.Held.Contains(task.Active));
                term.Require(OneOwner, owners <= 1, $"{id} gets {task}, which another member still runs");
                var copies = after.Members.Where(it => it.Profile.ProcessId == process)
                    .Sum(it => it.Held.Count(held => held.Active == task.Active));
                term.Require(OneCopy, copies == 1, $"{id} gets {task}, of which {process} has a copy");
            }
        }
    }

    /// <summary>Checks a new target assignment. Both lists have the same members.</summary>
    public static void CheckTargets(
        CoordinatorTerm term, StreamsWorld world, IList<ThreadSnapshot> before, IList<ThreadSnapshot> after)
    {
        var processes = after.GroupBy(static it => it.Profile.ProcessId).ToList();
        var standbys = world.Tasks.Where(world.IsStateful).SelectMany(
            task => Enumerable.Repeat(task.Standby, int.Min(world.StandbyReplicas, processes.Count - 1)));
        term.SameItems(
            Balance, "the assigned tasks",
            world.Tasks.Concat(standbys).Order(), after.SelectMany(static it => it.Target).Order());
        foreach (var process in processes)
        {
            var tasks = process.SelectMany(static it => it.Target, static (_, it) => it.Active).ToList();
            term.SameItems(OneCopy, $"the target of {process.Key}", tasks.Distinct(), tasks);
        }
        var loads = after.Select(it => it.Target.Count(world.Tasks.Contains)).ToList();
        term.Require(Balance, loads.Max() - loads.Min() <= 1, $"the loads are {string.Join(", ", loads)}");

        var (share, spare) = int.DivRem(world.Tasks.Count, after.Count);
        var had = before.Select(it => it.Target.Count(world.Tasks.Contains)).ToList();
        term.Same(
            Balance, "the number of active tasks that stay",
            had.Sum(it => int.Min(it, share)) + int.Min(spare, had.Count(it => it > share)),
            before.Zip(after)
                .Sum(it => it.First.Target.Intersect(it.Second.Target).Count(world.Tasks.Contains)));
        CheckStateIsUsed(term, before, after);
    }

    /// <summary>
    /// A copy is rebuilt from its changelog only if the processes with its state have no room.
    /// </summary>
    private static void CheckStateIsUsed(
        CoordinatorTerm term, IList<ThreadSnapshot> before, IList<ThreadSnapshot> after)
    {
        var cold = after.SelectMany(static it => it.Target, static (member, task) => (member, task))
            .Where(it => !HasCopy(before, it.member, it.task))
            .ToList();
        var share = after.Sum(static it => it.Target.Count) / after.Count;
        foreach (var (_, task) in cold)
        {
            var passedOver = after.FirstOrDefault(other => HasCopy(before, other, task) && (task.IsStandby
                ? !HasCopy(after, other, task) && other.Target.Count - ColdCount(other, task) < share
                : ColdCount(other, task) > 0));
            term.Require(
                Balance, passedOver is null, $"{passedOver?.Profile.Id} has state and room for {task}");
        }

        int ColdCount(ThreadSnapshot member, StreamsTask like) =>
            cold.Count(it => ReferenceEquals(it.member, member) && it.task.IsStandby == like.IsStandby);
    }

    private static bool HasCopy(IList<ThreadSnapshot> all, ThreadSnapshot member, StreamsTask task) =>
        all.Any(it => it.Profile.ProcessId == member.Profile.ProcessId
            && it.Target.Overlaps([task.Active, task.Standby]));
}
