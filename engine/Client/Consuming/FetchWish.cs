using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The fetch parameters of one partition. The topic id is zero if the broker reports none. The leader uses
/// the last fetched epoch to detect divergence (KIP-595). A follower also sends its log start offset and how
/// far it has compacted its log.
/// </summary>
public readonly record struct FetchWish(
    TopicPartition Id,
    Uuid TopicId,
    Offset From,
    LeaderEpoch LeaderEpoch,
    LeaderEpoch LastFetchedEpoch,
    Offset LogStart,
    int BytesMax)
{
    /// <summary>
    /// The offset below which the follower's log has only one record per key; None if not needed.
    /// </summary>
    public Offset CompactedEnd { get; init; } = Offset.None;
}
