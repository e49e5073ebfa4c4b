using System.Collections.Generic;

namespace Testbed.Sim.Workloads;

/// <summary>The timestamps of those records of a partition whose offsets clients have learned.</summary>
internal sealed class StoredTimes
{
    private readonly List<long> _offsets = [];    // ascending; most offsets arrive in that order
    private readonly List<long> _timesMs = [];

    public void Add(long offset, long timestampMs)
    {
        var index = IndexOf(offset);
        if (index >= 0)
        {
            _timesMs[index] = timestampMs;
            return;
        }
        _offsets.Insert(~index, offset);
        _timesMs.Insert(~index, timestampMs);
    }

    /// <summary>Returns the timestamp at an offset; null if no record is known there.</summary>
    public long? Find(long offset) => IndexOf(offset) is >= 0 and var at ? _timesMs[at] : null;

    /// <summary>Returns the known records in offset order. <paramref name="end"/> is exclusive.</summary>
    public IEnumerable<StoredTime> Between(long from, long end)
    {
        var first = IndexOf(from);
        for (var i = first < 0 ? ~first : first; i < _offsets.Count && _offsets[i] < end; i++)
        {
            yield return new StoredTime(_offsets[i], _timesMs[i]);
        }
    }

    /// <summary>Like a binary search. Most partitions have no gap, so an offset is its own index.</summary>
    private int IndexOf(long offset) =>
        offset >= 0 && offset < _offsets.Count && _offsets[(int)offset] == offset
            ? (int)offset
            : _offsets.BinarySearch(offset);
}

/// <summary>A record's offset and its timestamp in milliseconds since 1970.</summary>
internal readonly record struct StoredTime(long Offset, long TimestampMs);
