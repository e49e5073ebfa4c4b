using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Exploring;

/// <summary>
/// Records the events of one run and finds their races. Two events race if they touch the same node or
/// connection and no third event orders them.
/// </summary>
internal sealed class RunHistory
{
    private readonly List<SearchStep> _steps = [];
    private readonly SortedDictionary<ulong, int> _lastAt = [];    // last step per node or connection
    private int _lastOfWorld = -1;

    public int Count => _steps.Count;

    public SearchStep this[int index] => _steps[index];

    public SearchStep Last => _steps[^1];

    /// <summary>
    /// Returns an id derived from the event's chain of causes, so it is stable across orders.
    /// </summary>
    public ulong IdOf(in ReadyEvent waiting)
    {
        var creator = CreatorOf(waiting.Number);
        return creator < 0
            ? Mix(0, waiting.Number)
            : Mix(_steps[creator].Id, waiting.Number - _steps[creator].NextNumber);
    }

    public SearchStep Add(in ReadyEvent taken, long nextNumber)
    {
        var step = new SearchStep(in taken, IdOf(in taken), CreatorOf(taken.Number), nextNumber);
        _steps.Add(step);
        if (taken.Event.Shard is { } shard)
        {
            Touch((ulong)shard.Id.Node.Value);
        }
        return step;
    }

    /// <summary>Records that the running event reads or changes a node or connection.</summary>
    public void Touch(ulong thing) => _steps[^1].Touched.Add(thing);

    /// <summary>
    /// Finishes the last event and returns the indexes of the earlier events that it raced with.
    /// </summary>
    public List<int> Close()
    {
        var index = _steps.Count - 1;
        var step = _steps[index];
        var touched = step.TouchesAll
            ? _lastAt.Values
            : step.Touched.Where(_lastAt.ContainsKey).Select(thing => _lastAt[thing]);
        var rivals = touched.Append(_lastOfWorld).Where(static one => one >= 0).Distinct().ToList();
        var before = rivals.Append(step.Creator).Where(static one => one >= 0).Distinct().ToList();
        foreach (var one in before)
        {
            step.ComeAfter(_steps[one], one);
        }
        foreach (var id in step.Touched)
        {
            _lastAt[id] = index;
        }
        _lastOfWorld = step.TouchesAll ? index : _lastOfWorld;
        return rivals.FindAll(one =>
            one != step.Creator && !before.Exists(other => _steps[other].IsAfter(one)));
    }

    private static ulong Mix(ulong id, long ordinal) =>
        StableHash.Finish(StableHash.Add(StableHash.Add(StableHash.Seed, unchecked((long)id)), ordinal));

    /// <summary>Returns the index of the step that scheduled the event with this number, or -1.</summary>
    private int CreatorOf(long number)
    {
        var (low, high) = (0, _steps.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _steps[middle].NextNumber <= number ? (middle + 1, high) : (low, middle);
        }
        return low - 1;
    }
}
