using Testbed.Client;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation;

/// <summary>One assigned partition of a simulated consumer.</summary>
internal sealed class HeldPartition(EnginePartition id)
{
    public EnginePartition Id => id;

    /// <summary>The offset after the last record that Consume returned; null before the first.</summary>
    public OffsetAndMetadata? Position { get; set; }

    /// <summary>The offset for the next commit; null if none was stored.</summary>
    public OffsetAndMetadata? Stored { get; set; }

    /// <summary>The group's committed offset, as far as the consumer knows it.</summary>
    public EngineOffset? Committed { get; set; }

    /// <summary>True if the partition was assigned without a start offset.</summary>
    public bool StartsAtCommitted { get; set; }

    /// <summary>True if the assigned handler has left the partition out, or has thrown.</summary>
    public bool IsDeclined { get; set; }

    /// <summary>The end of the readable records, as last seen.</summary>
    public EngineOffset? End { get; set; }

    /// <summary>The offset of the last end-of-partition event.</summary>
    public EngineOffset? EndReportedAt { get; set; }

    public bool IsPaused { get; set; }

    /// <summary>True after an invalid offset with auto.offset.reset=error. Only Assign ends it.</summary>
    public bool IsStopped { get; set; }

    /// <summary>True while the target of a seek is being looked up.</summary>
    public bool IsSeeking { get; set; }

    /// <summary>Identifies the latest seek, so that the lookup of an earlier seek is ignored.</summary>
    public int SeekCount { get; set; }

    public bool IsFindingEnd { get; set; }
}
