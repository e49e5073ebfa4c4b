using Confluent.Kafka;
using Testbed.Client;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>A consumer's view of one partition. It outlives an assignment, as in librdkafka.</summary>
internal sealed class HeldPartition(EnginePartition id)
{
    public EnginePartition Id => id;

    public bool IsAssigned { get; set; }

    /// <summary>False until the committed offset is known, and after a refused offset reset.</summary>
    public bool IsStarted { get; set; }

    public bool IsPaused { get; set; }

    /// <summary>Changes with each assignment and seek, so that an earlier lookup is ignored.</summary>
    public int Version { get; set; }

    /// <summary>The offset after the last record that Consume returned; null before the first.</summary>
    public OffsetAndMetadata? Position { get; set; }

    /// <summary>The offset for the next commit; null if none was stored.</summary>
    public OffsetAndMetadata? Stored { get; set; }

    /// <summary>The group's committed offset, as far as the consumer knows it.</summary>
    public EngineOffset Committed { get; set; } = EngineOffset.None;

    /// <summary>The log start offset and the high watermark from the last fetch.</summary>
    public WatermarkOffsets Watermarks { get; set; } = new(Offset.Unset, Offset.Unset);

    /// <summary>The end of the readable records from the last fetch.</summary>
    public EngineOffset? End { get; set; }

    /// <summary>The offset of the last end-of-partition event.</summary>
    public EngineOffset? EndReportedAt { get; set; }
}

/// <summary>A record, a skipped transaction marker, an error or the end of a partition.</summary>
/// <param name="Held">The partition.</param>
/// <param name="Next">The position after this item.</param>
/// <param name="Record">The record, if the item is one.</param>
/// <param name="Error">Local_PartitionEOF at the end; null for a record or a marker.</param>
internal sealed record FetchedItem(
    HeldPartition Held, OffsetAndMetadata Next, ConsumedRecord? Record = null, Error? Error = null);
