using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>
/// Assigns the tasks of a streams group. The members' counts of active tasks differ by at most one. Within
/// that bound a task stays with its member, or else goes to a process that has its state.
/// </summary>
internal sealed class StickyTaskAssignor
{
    private readonly TaskLoads _loads;
    private readonly ILookup<StreamsTask, int> _formerMembers;

    private StickyTaskAssignor(IReadOnlyList<(string ProcessId, IEnumerable<StreamsTask> Target)> members)
    {
        _loads = new TaskLoads([.. members.Select(static member => member.ProcessId)]);
        _formerMembers = members.SelectMany(static (it, index) => it.Target.Select(task => (task, index)))
            .ToLookup(static it => it.task, static it => it.index);
    }

    /// <summary>Returns the new target of each member, in the order of the members.</summary>
    public static IReadOnlyList<SortedSet<StreamsTask>> Assign(
        IReadOnlyList<(string ProcessId, IEnumerable<StreamsTask> Target)> members,
        ILookup<StreamsTask, int> reporters,
        TopologyLayout layout,
        int standbyReplicas)
    {
        var assignor = new StickyTaskAssignor(members);
        if (members.Count > 0)
        {
            // In this order, a member that must give up tasks keeps some of each subtopology.
            var tasks = layout.Tasks.OrderBy(static task => task.Partition).ToList();
            var copies = int.Min(standbyReplicas, assignor._loads.ProcessCount - 1);
            var standbys = tasks.Where(layout.IsStateful)
                .SelectMany(task => Enumerable.Repeat(task.Standby, copies))
                .ToList();
            assignor.Place(tasks, reporters, total: tasks.Count);
            assignor.Place(standbys, reporters, total: tasks.Count + standbys.Count);
        }
        return assignor._loads.Tasks;
    }

    /// <param name="tasks">The copies to place.</param>
    /// <param name="reporters">The members whose disks have state of a task, as after a restart.</param>
    /// <param name="total">The number of copies that the members have afterwards.</param>
    private void Place(IEnumerable<StreamsTask> tasks, ILookup<StreamsTask, int> reporters, int total)
    {
        // Each member has room for its share, and `spare` members have room for one more.
        var (share, spare) = int.DivRem(total, _loads.Tasks.Count);
        spare -= _loads.Tasks.Count(it => it.Count > share);
        var left = tasks.ToList();
        Prefer(task => _formerMembers[task]);
        Prefer(WithState);
        Prefer(task => WithState(task).Select(_loads.LeastLoadedBeside));
        Prefer(task => reporters[task.Active].Select(_loads.LeastLoadedBeside));
        left.Sort();    // spreads each subtopology over the members
        left.ForEach(task => _loads.Add(_loads.LeastLoadedFor(task), task));
        Invariant.Assert(_loads.Tasks.Sum(static it => it.Count) == total);

        void Prefer(Func<StreamsTask, IEnumerable<int>> candidates) =>
            left.RemoveAll(task => candidates(task).Any(member => TryAdd(member, task)));

        bool TryAdd(int member, StreamsTask task)
        {
            var load = _loads.Tasks[member].Count;
            if (_loads.HasCopy(member, task) || load >= (spare > 0 ? share + 1 : share))
            {
                return false;
            }
            spare -= load == share ? 1 : 0;
            _loads.Add(member, task);
            return true;
        }
    }

    private IEnumerable<int> WithState(StreamsTask task) =>
        _formerMembers[task.Active].Concat(_formerMembers[task.Standby]);
}
