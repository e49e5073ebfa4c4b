using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Planning;

/// <summary>
/// Moves replicas from full brokers to empty ones, until no single move helps a broker that is outside the
/// tolerance. That condition depends only on the layout, so a second plan finds no move. The search ends,
/// because each move leaves both brokers below the former bytes of the fuller one.
/// </summary>
internal sealed class ByteLeveler
{
    private readonly List<DraftBroker> _members;
    private readonly List<DraftPartition> _movable;    // by rising size
    private readonly Dictionary<DraftBroker, List<int>> _held;    // rising indexes into _movable

    /// <summary>The pairs of brokers in which a search has failed. A later move may open them.</summary>
    private readonly HashSet<(int From, int To)> _exhausted = [];

    /// <param name="largestFirst">The partitions that the user allows to move.</param>
    /// <param name="members">The brokers to level.</param>
    public ByteLeveler(List<DraftPartition> largestFirst, List<DraftBroker> members)
    {
        _members = members;
        _movable = largestFirst.FindAll(static one => !one.IsLight && one.CanComplete);
        _movable.Reverse();
        _held = members.ToDictionary(static one => one, static _ => new List<int>());
        for (var index = 0; index < _movable.Count; index++)
        {
            foreach (var replica in _movable[index].Replicas)
            {
                _held[replica.Broker].Add(index);
            }
        }
    }

    /// <summary>Aims at half of the tolerance, so that a little growth calls for no further plan.</summary>
    public void Level(int tolerancePercent)
    {
        if (Find(tolerancePercent * 10) is null)
        {
            return;
        }
        for (var hasMoved = true; hasMoved;)
        {
            hasMoved = false;
            _exhausted.Clear();
            while (Find(tolerancePercent * 5) is var (index, from, to))
            {
                _movable[index].Move(_movable[index].IndexOf(from), to);
                _held[from].RemoveAt(_held[from].BinarySearch(index));
                _held[to].Insert(~_held[to].BinarySearch(index), index);
                hasMoved = true;
            }
        }
    }

    /// <summary>Looks for a move, first from the fullest broker to the emptiest.</summary>
    private (int Index, DraftBroker From, DraftBroker To)? Find(int tolerancePermille)
    {
        var rising = _members.OrderBy(static one => one.Bytes).ToList();
        var mean = rising.Sum(static one => one.Bytes) / Math.Max(1, rising.Count);
        var slack = (long)((Int128)mean * tolerancePermille / 1000);
        foreach (var to in rising)
        {
            for (var i = rising.Count - 1; IsUneven(rising[i].Bytes, to.Bytes, mean, slack); i--)
            {
                var from = rising[i];
                if (!_exhausted.Contains((from.Id, to.Id))
                    && Nearest(from, to, IdealBytes(from.Bytes, to.Bytes, mean, slack)) is { } index)
                {
                    return (index, from, to);
                }
                _exhausted.Add((from.Id, to.Id));
            }
        }
        return null;
    }

    private static bool IsUneven(long fuller, long emptier, long mean, long slack) =>
        fuller - emptier > slack && (fuller > mean + slack || emptier < mean - slack);

    /// <summary>The size that brings one broker to the mean, and keeps the other in tolerance.</summary>
    private static long IdealBytes(long fuller, long emptier, long mean, long slack)
    {
        var (excess, lack) = (fuller - mean, mean - emptier);
        var ideal = Math.Min((fuller - emptier) / 2, Math.Max(excess, lack));
        return excess >= 0 && lack >= 0 ? Math.Min(ideal, Math.Min(excess, lack) + slack) : ideal;
    }

    /// <summary>Returns the partition that may move and is nearest to the ideal size.</summary>
    private int? Nearest(DraftBroker from, DraftBroker to, long idealBytes)
    {
        // A larger replica would turn the difference around, and leave more than half of it.
        var bytesMax = Math.Min(to.RoomBytes, (from.Bytes - to.Bytes) * 3 / 4);
        var held = _held[from];
        var above = CountUpTo(held, Math.Min(idealBytes, bytesMax));
        var (below, end) = (above - 1, CountUpTo(held, bytesMax));
        while (below >= 0 || above < end)
        {
            var isBelow = above == end
                || (below >= 0 && idealBytes - SizeOf(held[below]) <= SizeOf(held[above]) - idealBytes);
            var index = held[isBelow ? below-- : above++];
            if (CanMove(_movable[index], from, to))
            {
                return index;
            }
        }
        return null;
    }

    private static bool CanMove(DraftPartition partition, DraftBroker from, DraftBroker to) =>
        partition.Fits(from, to) && partition.Replicas[partition.IndexOf(from)].SizeBytes > 0;

    private int CountUpTo(List<int> held, long sizeBytes)
    {
        var (low, high) = (0, held.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = SizeOf(held[middle]) <= sizeBytes ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    private long SizeOf(int index) => _movable[index].SizeBytes;
}
