using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>Counts the data that a compaction removed from the segments it replaced.</summary>
internal sealed class CleanTotals
{
    public long BytesBefore { get; set; }

    public long BytesAfter { get; set; }

    public long RecordsRemoved { get; set; }

    public long TombstonesRemoved { get; set; }

    public long MarkersRemoved { get; set; }

    /// <summary>The removed tombstones. Collected only if trace events are enabled.</summary>
    public List<Offset> Tombstones { get; } = [];

    /// <summary>The removed transaction markers. Collected only if trace events are enabled.</summary>
    public List<RemovedMarker> Markers { get; } = [];

    public void Add(CleanTotals other)
    {
        BytesBefore += other.BytesBefore;
        BytesAfter += other.BytesAfter;
        RecordsRemoved += other.RecordsRemoved;
        TombstonesRemoved += other.TombstonesRemoved;
        MarkersRemoved += other.MarkersRemoved;
    }
}

/// <summary>A commit or abort marker that compaction has removed.</summary>
internal readonly record struct RemovedMarker(ProducerId ProducerId, Offset Offset);
