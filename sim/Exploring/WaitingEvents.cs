using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Exploring;

/// <summary>An indexable list of pending events, sorted by due time and then by insertion.</summary>
internal sealed class WaitingEvents
{
    private readonly ActorTable _actors = new();
    private readonly List<Entry> _entries = [];
    private readonly List<Slot> _slots = [];
    private readonly Stack<int> _freeSlots = [];

    public int Count => _entries.Count;

    /// <summary>The sequence number that the next event gets.</summary>
    public long NextNumber { get; private set; }

    public ReadyEvent this[int index] => _entries[index].Event;

    public HeapHandle Add(Instant due, in SimEvent happening)
    {
        if (!_freeSlots.TryPop(out var slot))
        {
            slot = _slots.Count;
            _slots.Add(default);
        }
        var version = _slots[slot].Version + 1;
        var added = new ReadyEvent(NextNumber++, _actors.ActorOf(in happening), due, happening);
        _slots[slot] = new Slot(version, due, added.Number);
        _entries.Insert(IndexOf(due, added.Number), new Entry(added, slot));
        return new HeapHandle(slot, version);
    }

    /// <summary>Returns -1 if the event was already popped or removed.</summary>
    public int IndexOf(HeapHandle handle) =>
        handle.IsNone || handle.Slot >= _slots.Count || _slots[handle.Slot].Version != handle.Version
            ? -1
            : IndexOf(_slots[handle.Slot].Due, _slots[handle.Slot].Number);

    public void RemoveAt(int index)
    {
        var slot = _entries[index].Slot;
        _slots[slot] = new Slot(_slots[slot].Version + 1, default, 0);
        _freeSlots.Push(slot);
        _entries.RemoveAt(index);
    }

    /// <summary>
    /// Postpones a shard's events that are due before <paramref name="until"/> to that time, keeping their
    /// order.
    /// </summary>
    public void Postpone(SimShard shard, Instant until)
    {
        var moved = _entries.FindAll(entry =>
            entry.Event.Due < until && ReferenceEquals(entry.Event.Event.Shard, shard));
        foreach (var (earlier, slot) in moved)
        {
            _entries.RemoveAt(IndexOf(earlier.Due, earlier.Number));
            var later = earlier with { Due = until, Number = NextNumber++ };
            _slots[slot] = new Slot(_slots[slot].Version, later.Due, later.Number);
            _entries.Insert(IndexOf(later.Due, later.Number), new Entry(later, slot));
        }
    }

    /// <summary>Finds the event's index or insertion point by binary search.</summary>
    private int IndexOf(Instant due, long number)
    {
        var (low, high) = (0, _entries.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var entry = _entries[middle].Event;
            var isBefore = entry.Due != due ? entry.Due < due : entry.Number < number;
            (low, high) = isBefore ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    private readonly record struct Entry(ReadyEvent Event, int Slot);

    /// <summary>Maps a handle to its event's sort key. The version is odd while the slot is in use.</summary>
    private readonly record struct Slot(int Version, Instant Due, long Number);
}

/// <summary>
/// Numbers the actors (sources of events) of a run in the order of their first events. A node has one actor
/// per kind of event. Each connection end, connection direction and handshake is a separate actor.
/// </summary>
internal sealed class ActorTable
{
    private readonly Dictionary<(int Node, SimEventKind Kind), int> _kinds = [];
    private readonly Dictionary<IWork, int> _works = [];

    public int ActorOf(in SimEvent happening)
    {
        var count = _kinds.Count + _works.Count;
        if (happening.Kind == SimEventKind.Network)
        {
            return _works.TryAdd(happening.Work, count) ? count : _works[happening.Work];
        }
        var kind = (happening.Shard?.Id.Node.Value ?? -1, happening.Kind);
        return _kinds.TryAdd(kind, count) ? count : _kinds[kind];
    }
}
