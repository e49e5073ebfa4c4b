using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>The offset that a group has committed for one partition.</summary>
/// <param name="Offset">The offset of the next record to consume.</param>
/// <param name="Epoch">The leader epoch of the last consumed record, as reported by the client.</param>
/// <param name="Metadata">An opaque string from the client.</param>
/// <param name="CommittedMs">The wall-clock time of the commit.</param>
/// <param name="TopicId">
/// The topic id, or zero if unknown. The id keeps a recreated topic from inheriting the offset.
/// </param>
public sealed record CommittedOffset(
    long Offset, int Epoch, string Metadata, long CommittedMs, Uuid TopicId)
{
    /// <summary>
    /// The wall-clock expiry time if an old client sent its own retention time; -1 for the broker's
    /// retention.
    /// </summary>
    public long ExpiresMs { get; init; } = -1;
}
