using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Shares;

/// <summary>The states of the offsets [Start, End), as adjacent ranges in offset order.</summary>
internal sealed class ShareRanges(long start)
{
    private readonly List<ShareRange> _ranges = [];

    public long Start { get; private set; } = start;

    public long End => _ranges.Count == 0 ? Start : _ranges[^1].End;

    public int Count => _ranges.Count;

    public IReadOnlyList<ShareRange> All => _ranges;

    public ShareRange this[int index]
    {
        get => _ranges[index];
        set => _ranges[index] = value;
    }

    /// <summary>Returns the index of the range that contains the offset; Count from End on.</summary>
    public int IndexOf(long offset)
    {
        var (low, high) = (0, _ranges.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = _ranges[middle].End <= offset ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    /// <summary>
    /// Splits ranges so that whole ranges cover [first, end), and returns their indexes. Offsets below Start
    /// are left out. Offsets from End on are added as available.
    /// </summary>
    public (int First, int End) Isolate(long first, long end)
    {
        Invariant.Assert(first <= end);
        return (SplitAt(first), SplitAt(end));
    }

    public void DropBelow(long offset)
    {
        _ranges.RemoveRange(0, SplitAt(offset));
        Start = Math.Max(Start, offset);
    }

    /// <summary>
    /// Adds stored ranges. As in Kafka, the higher delivery count wins and then the higher state, so that a
    /// delayed write cannot undo a later write.
    /// </summary>
    public void Merge(IEnumerable<ShareRange> stored)
    {
        foreach (var range in stored.Where(static it => it.First < it.End))
        {
            for (var (i, end) = Isolate(range.First, range.End); i < end; i++)
            {
                var old = _ranges[i];
                if ((range.DeliveryCount, range.State).CompareTo((old.DeliveryCount, old.State)) > 0)
                {
                    _ranges[i] = old with { State = range.State, DeliveryCount = range.DeliveryCount };
                }
            }
        }
    }

    /// <summary>Returns the chosen ranges as they are stored, with equal neighbours joined.</summary>
    public List<ShareRange> Joined(Func<ShareRange, bool> isChosen)
    {
        var joined = new List<ShareRange>();
        foreach (var (first, end, state, count) in _ranges.Where(isChosen))
        {
            if (joined is [.., var last]
                && (last.End, last.State, last.DeliveryCount) == (first, state, count))
            {
                joined[^1] = last with { End = end };
            }
            else
            {
                joined.Add(new ShareRange(first, end, state, count));
            }
        }
        return joined;
    }

    private int SplitAt(long offset)
    {
        if (offset > End)
        {
            _ranges.Add(new ShareRange(End, offset, DeliveryState.Available, 0));
        }
        var index = IndexOf(offset);
        if (index < _ranges.Count && _ranges[index] is var range && range.First < offset)
        {
            _ranges[index++] = range with { End = offset };
            _ranges.Insert(index, range with { First = offset });
        }
        return index;
    }
}
