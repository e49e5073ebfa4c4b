using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>An assignment under construction, which finds the least loaded member for a task.</summary>
internal sealed class TaskLoads
{
    private readonly Process[] _processOf;    // by member index
    private readonly SortedSet<Process> _byLoad = new(Comparer<Process>.Create(Compare));

    public TaskLoads(IReadOnlyList<string> processIds)
    {
        Tasks = [.. processIds.Select(static _ => new SortedSet<StreamsTask>())];
        _processOf = new Process[processIds.Count];
        foreach (var members in Enumerable.Range(0, processIds.Count).GroupBy(member => processIds[member]))
        {
            var process = new Process(_byLoad.Count);
            foreach (var member in members)
            {
                _processOf[member] = process;
                process.Members.Add((0, member));
            }
            _byLoad.Add(process);
        }
    }

    /// <summary>The tasks by member index.</summary>
    public IReadOnlyList<SortedSet<StreamsTask>> Tasks { get; }

    public int ProcessCount => _byLoad.Count;

    /// <summary>Whether the member's process has any copy of the task.</summary>
    public bool HasCopy(int member, StreamsTask task) => _processOf[member].Tasks.Contains(task.Active);

    /// <summary>Returns the member with the fewest tasks in the process of the given member.</summary>
    public int LeastLoadedBeside(int member) => _processOf[member].Members.Min.Index;

    /// <summary>Returns the member with the fewest tasks among the processes that lack the task.</summary>
    public int LeastLoadedFor(StreamsTask task) =>
        _byLoad.First(process => !process.Tasks.Contains(task.Active)).Members.Min.Index;

    public void Add(int member, StreamsTask task)
    {
        Invariant.Assert(!HasCopy(member, task));
        var process = _processOf[member];
        _byLoad.Remove(process);
        process.Members.Remove((Tasks[member].Count, member));
        Tasks[member].Add(task);
        process.Tasks.Add(task.Active);
        process.Members.Add((Tasks[member].Count, member));
        _byLoad.Add(process);
    }

    /// <summary>Orders processes by their least loaded member, and then by their tasks per member.</summary>
    private static int Compare(Process one, Process other) =>
        (one.Members.Min.Load, (long)one.Tasks.Count * other.Members.Count, one.Index)
            .CompareTo((other.Members.Min.Load, (long)other.Tasks.Count * one.Members.Count, other.Index));

    private sealed class Process(int index)
    {
        public int Index => index;

        public SortedSet<(int Load, int Index)> Members { get; } = [];

        public HashSet<StreamsTask> Tasks { get; } = [];
    }
}
