using System.Collections.Generic;

namespace Testbed.Sim.Workloads;

/// <summary>The timestamps of those records of a partition whose offsets clients have learned.</summary>
internal sealed class StoredTimes
{
    private readonly SortedDictionary<long, long> _times = [];

    public void Add(long offset, long timestampMs) => _times[offset] = timestampMs;

    /// <summary>Returns the timestamp at an offset; null if no record is known there.</summary>
    public long? Find(long offset) => _times.TryGetValue(offset, out var timestampMs) ? timestampMs : null;

    /// <summary>Returns the known records in offset order. <paramref name="end"/> is exclusive.</summary>
    public IEnumerable<StoredTime> Between(long from, long end)
    {
        foreach (var (offset, timestampMs) in _times)
        {
            if (offset >= end)
            {
                yield break;
            }
            if (offset >= from)
            {
                yield return new StoredTime(offset, timestampMs);
            }
        }
    }
}

/// <summary>A record's offset and its timestamp in milliseconds since 1970.</summary>
internal readonly record struct StoredTime(long Offset, long TimestampMs);
