using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// A committed position: the next offset to read, the leader epoch of the previous record (if known), and a
/// free-form metadata string.
/// </summary>
public readonly record struct OffsetAndMetadata(Offset Offset, LeaderEpoch Epoch, string Metadata)
{
    public OffsetAndMetadata(Offset offset)
        : this(offset, LeaderEpoch.None, "")
    {
    }

    /// <summary>
    /// The topic id, or zero if unknown. It keeps the offset from applying to a recreated topic.
    /// </summary>
    internal Uuid TopicId { get; init; }
}
