using System.Collections.Generic;

namespace Testbed.Sim.Exploring;

/// <summary>An executed event in the search of event orders, with its happens-before predecessors.</summary>
/// <param name="taken">The event.</param>
/// <param name="id">An id that is equal in all runs in which the event has the same causes.</param>
/// <param name="creator">The index of the step that scheduled it; -1 if it predates the search.</param>
/// <param name="nextNumber">The first number given to events that this event schedules.</param>
internal sealed class SearchStep(in ReadyEvent taken, ulong id, int creator, long nextNumber)
{
    private ulong[] _before = [];

    public ReadyEvent Taken { get; } = taken;

    public ulong Id => id;

    public int Creator => creator;

    public long NextNumber => nextNumber;

    /// <summary>True for an action of the simulator, such as a crash, which may affect everything.</summary>
    public bool TouchesAll => Taken.Event.Kind == SimEventKind.World;

    /// <summary>The ids of the nodes and connections that the event read or changed.</summary>
    public SortedSet<ulong> Touched { get; } = [];

    /// <summary>Whether the two steps touch nothing in common and can therefore be swapped.</summary>
    public bool IsIndependentOf(SearchStep other) =>
        !TouchesAll && !other.TouchesAll && !Touched.Overlaps(other.Touched);

    /// <summary>Whether the step with this index is a predecessor of this step.</summary>
    public bool IsAfter(int index) =>
        index >> 6 < _before.Length && (_before[index >> 6] >> (index & 63) & 1) != 0;

    /// <summary>Adds the other step and all its predecessors to the predecessors of this step.</summary>
    public void ComeAfter(SearchStep other, int index)
    {
        if (_before.Length <= index >> 6)
        {
            System.Array.Resize(ref _before, (index >> 6) + 1);
        }
        for (var word = 0; word < other._before.Length; word++)
        {
            _before[word] |= other._before[word];
        }
        _before[index >> 6] |= 1UL << (index & 63);
    }
}
