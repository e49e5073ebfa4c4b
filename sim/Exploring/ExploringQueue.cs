using System.Collections.Generic;
using System.Runtime.CompilerServices;
using Testbed.Foundation;

namespace Testbed.Sim.Exploring;

/// <summary>
/// An event queue in which a strategy chooses the next event. The candidates are due soon after the earliest
/// event and could happen first on real machines. Events run late by a bounded time and never early, so
/// timeouts keep their meaning and no event starves.
/// </summary>
/// <param name="choice">The strategy.</param>
/// <param name="bounds">Limits when and how far events are reordered.</param>
public sealed class ExploringQueue(IEventChoice choice, OrderBounds bounds) : IEventQueue, ITouchWatcher
{
    private const int ReadyMax = 64;    // without HasOwnTimes, only this many earliest events are candidates
    private const int Undecided = -1;

    private readonly IOrderSearch? _search = choice as IOrderSearch;
    private readonly OwnTimes? _times = bounds.HasOwnTimes ? new OwnTimes() : null;
    private readonly WaitingEvents _waiting = new();
    private readonly List<ReadyEvent> _ready = [];
    private readonly List<int> _readyAt = [];            // for each event in _ready, its index in _waiting
    private readonly List<OrderPick> _picks = [];
    private long _choices;                               // choices so far that had several candidates
    private int _pick;    // index of the next event in _ready; 0 is the earliest
    private int _chosen = Undecided;                     // index of the next event in _waiting
    private Instant _latest;                             // time of the last popped event
    private bool _isWithin;    // the last event was popped while reordering was allowed
    private bool _isOver;

    public int Count => _waiting.Count;

    /// <summary>The choices in which this run deviated from time order.</summary>
    public IReadOnlyList<OrderPick> Picks => _picks;

    public Instant NextDue
    {
        get
        {
            if (_waiting.Count == 0 || _waiting[0].Due == Instant.Never || _isOver)
            {
                return Instant.Never;
            }
            Decide();
            return _isOver ? Instant.Never : TimeOf(_waiting[_chosen]);
        }
    }

    public HeapHandle Push(Instant due, in SimEvent happening)
    {
        _chosen = Undecided;
        return _waiting.Add(due, in happening);
    }

    public bool Remove(HeapHandle handle)
    {
        var index = _waiting.IndexOf(handle);
        if (index >= 0)
        {
            Remove(index);
        }
        return index >= 0;
    }

    public bool TryPop(out Instant due, out SimEvent next)
    {
        due = NextDue;
        next = default;
        if (due == Instant.Never)
        {
            return false;
        }
        var taken = _waiting[_chosen];
        next = taken.Event;
        _latest = due;
        _times?.OnTaken(in taken, due);
        _isWithin = IsWithin(_waiting[0].Due);
        if (_isWithin && _ready.Count > 1)
        {
            if (_pick > 0)
            {
                _picks.Add(new OrderPick(_choices, _pick));
            }
            _choices++;
        }
        _waiting.RemoveAt(_chosen);
        _chosen = Undecided;
        if (_isWithin)
        {
            _search?.OnTaken(in taken, _waiting.NextNumber);
        }
        return true;
    }

    public void PostponeOf(SimShard shard, Instant until)
    {
        _chosen = Undecided;
        _waiting.Postpone(shard, until);
    }

    public int RemoveOf(SimShard dead)
    {
        var before = _waiting.Count;
        for (var index = _waiting.Count - 1; index >= 0; index--)
        {
            if (ReferenceEquals(_waiting[index].Event.Shard, dead))
            {
                Remove(index);
            }
        }
        return before - _waiting.Count;
    }

    void ITouchWatcher.OnTouched(ulong thing)
    {
        if (_isWithin)
        {
            _search?.OnTouched(thing);
        }
    }

    private void Remove(int index)
    {
        if (_isWithin)
        {
            _search?.OnRemoved(_waiting[index]);
        }
        _waiting.RemoveAt(index);
        _chosen = Undecided;
    }

    private Instant TimeOf(in ReadyEvent happening) =>
        _times?.Of(in happening) ?? Instant.Max(happening.Due, _latest);

    private bool IsWithin(Instant due) => due >= bounds.From && due < bounds.End;

    private void Decide()
    {
        if (_chosen != Undecided)
        {
            return;
        }
        (_chosen, _pick) = (0, 0);
        if (!IsWithin(_waiting[0].Due))
        {
            return;
        }
        FindReady();
        if (_ready.Count > 1 || _search is not null)
        {
            _pick = choice.Choose(_ready, _choices);
            _isOver = _search is not null && _pick == IOrderSearch.Nothing;
            Invariant.Assert(_isOver || (_pick >= 0 && _pick < _ready.Count));
        }
        _chosen = _isOver ? Undecided : _readyAt[_pick];
    }

    private void FindReady()
    {
        _ready.Clear();
        _readyAt.Clear();
        var end = _waiting[0].Due.Ticks + bounds.LateTicksMax;
        var max = bounds.HasOwnTimes ? _waiting.Count : ReadyMax;
        for (var index = 0; index < _waiting.Count && index < max; index++)
        {
            ref readonly var next = ref _waiting[index];
            if (index > 0 && (next.Due.Ticks > end || next.Due >= bounds.End))
            {
                return;
            }
            if (!_waiting.FollowsAnother(index))
            {
                _ready.Add(next);
                _readyAt.Add(index);
            }
        }
    }
}

/// <summary>Limits how far a strategy may deviate from running events in time order.</summary>
/// <param name="LateTicksMax">The longest delay of an event, in ticks of 100 ns.</param>
/// <param name="From">The time at which reordering starts.</param>
/// <param name="End">
/// The time at which reordering ends. No node is slowed down afterwards, so a run that still does not finish
/// really hangs.
/// </param>
/// <param name="HasOwnTimes">
/// Whether a delayed event makes only the later events of its own node or connection late.
/// </param>
public readonly record struct OrderBounds(
    long LateTicksMax, Instant From, Instant End, bool HasOwnTimes = false);

/// <summary>A recorded choice of an event other than the earliest.</summary>
/// <param name="At">The number of the choice, from 0. Only choices with several candidates count.</param>
/// <param name="Take">The index among the candidates; 1 is the second earliest candidate.</param>
public readonly record struct OrderPick(long At, int Take);

/// <summary>Defines the pairs of events that no exploration strategy may reorder.</summary>
internal static class EventOrder
{
    /// <summary>
    /// Whether the two events must keep their order. This holds for two posts of one shard, two timers of one
    /// shard, events that share a work object, and two actions of the simulator. Other pairs may be swapped,
    /// such as completions on different files or arrivals on different connections.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool IsKept(in SimEvent one, in SimEvent other) =>
        ReferenceEquals(one.Work, other.Work)
        || (one.Kind == other.Kind
            && one.Kind is SimEventKind.World or SimEventKind.Post or SimEventKind.Timer
            && ReferenceEquals(one.Shard, other.Shard));
}
