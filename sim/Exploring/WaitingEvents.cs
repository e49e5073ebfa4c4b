using System;
using System.Collections.Generic;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Testbed.Foundation;

namespace Testbed.Sim.Exploring;

/// <summary>An indexable list of pending events, sorted by due time and then by insertion.</summary>
internal sealed class WaitingEvents
{
    private readonly ActorTable _actors = new();

    // Sorted with the earliest event last, because most changes are near it. The keys hold no references, so
    // moving them costs the garbage collector nothing.
    private readonly List<Key> _keys = [];
    private readonly List<Slot> _slots = [];
    private readonly Stack<int> _freeSlots = [];

    public int Count => _keys.Count;

    public Instant FirstDue => _keys.Count == 0 ? Instant.Never : _keys[^1].Due;

    /// <summary>The sequence number that the next event gets.</summary>
    public long NextNumber { get; private set; }

    /// <summary>Index 0 is the earliest event. The reference is valid until the next change.</summary>
    public ref readonly ReadyEvent this[int index] => ref SlotAt(_keys[^(index + 1)].Slot).Event;

    public HeapHandle Add(Instant due, in SimEvent happening)
    {
        if (!_freeSlots.TryPop(out var number))
        {
            number = _slots.Count;
            _slots.Add(default);
        }
        ref var slot = ref SlotAt(number);
        slot.Version++;
        slot.Event = new ReadyEvent(NextNumber++, _actors.ActorOf(in happening), due, happening);
        Insert(number);
        return new HeapHandle(number, slot.Version);
    }

    /// <summary>Returns -1 if the event was already popped or removed.</summary>
    public int IndexOf(HeapHandle handle) =>
        handle.IsNone || handle.Slot >= _slots.Count || SlotAt(handle.Slot).Version != handle.Version
            ? -1
            : Count - 1 - PositionOf(handle.Slot);

    /// <summary>
    /// Lists the indexes of the events that no earlier event must precede. It looks at the earliest event,
    /// and at further ones that are due by <paramref name="lastTicks"/>.
    /// </summary>
    public void FindReady(long lastTicks, int countMax, List<int> into)
    {
        var slots = CollectionsMarshal.AsSpan(_slots);
        var keys = CollectionsMarshal.AsSpan(_keys);
        keys = keys[Math.Max(0, keys.Length - countMax)..];
        into.Clear();
        into.Add(0);
        for (var at = keys.Length - 2; at >= 0 && keys[at].Due.Ticks <= lastTicks; at--)
        {
            if (!FollowsAny(keys[at], keys[(at + 1)..], slots))
            {
                into.Add(keys.Length - 1 - at);
            }
        }
    }

    public void RemoveAt(int index)
    {
        var position = Count - 1 - index;
        ref var slot = ref SlotAt(_keys[position].Slot);
        slot.Version++;
        slot.Event = default;
        _freeSlots.Push(_keys[position].Slot);
        _keys.RemoveAt(position);
    }

    /// <summary>
    /// Postpones a shard's events that are due before <paramref name="until"/> to that time, keeping their
    /// order.
    /// </summary>
    public void Postpone(SimShard shard, Instant until)
    {
        var moved = _keys.FindAll(key =>
            key.Due < until && ReferenceEquals(SlotAt(key.Slot).Event.Event.Shard, shard));
        moved.Reverse();
        foreach (var key in moved)
        {
            _keys.RemoveAt(PositionOf(key.Slot));
            ref var slot = ref SlotAt(key.Slot);
            slot.Event = slot.Event with { Due = until, Number = NextNumber++ };
            Insert(key.Slot);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static bool FollowsAny(Key key, ReadOnlySpan<Key> earlier, ReadOnlySpan<Slot> slots)
    {
        var next = slots[key.Slot].Event.Event;
        foreach (ref readonly var other in earlier)
        {
            if (EventOrder.IsKept(slots[other.Slot].Event.Event, next))
            {
                return true;
            }
        }
        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ref Slot SlotAt(int number) => ref CollectionsMarshal.AsSpan(_slots)[number];

    private void Insert(int slot)
    {
        ref var added = ref SlotAt(slot).Event;
        _keys.Insert(PositionOf(slot), new Key(added.Due, added.Number, slot));
    }

    /// <summary>Finds the position of the slot's key, or its insertion point, by binary search.</summary>
    private int PositionOf(int slot)
    {
        var (due, number) = (SlotAt(slot).Event.Due, SlotAt(slot).Event.Number);
        var (low, high) = (0, _keys.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            var key = _keys[middle];
            var isLater = key.Due != due ? key.Due > due : key.Number > number;
            (low, high) = isLater ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    private readonly record struct Key(Instant Due, long Number, int Slot);

    /// <summary>The storage of one event. The version is odd while the slot is in use.</summary>
    private struct Slot
    {
        public int Version;
        public ReadyEvent Event;
    }
}

/// <summary>
/// Numbers the actors (sources of events) of a run in the order of their first events. A node has one actor
/// per kind of event. Each connection end, connection direction and handshake is a separate actor.
/// </summary>
internal sealed class ActorTable
{
    private readonly Dictionary<long, int> _kinds = [];    // by node and kind
    private readonly Dictionary<IWork, int> _works = [];

    public int ActorOf(in SimEvent happening)
    {
        var count = _kinds.Count + _works.Count;
        if (happening.Kind == SimEventKind.Network)
        {
            return _works.TryGetValue(happening.Work, out var known) ? known : _works[happening.Work] = count;
        }
        var kind = ((long)(happening.Shard?.Id.Node.Value ?? -1) << 8) + (long)happening.Kind;
        return _kinds.TryGetValue(kind, out var actor) ? actor : _kinds[kind] = count;
    }
}
