using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Node.Quorum;

/// <summary>
/// Requests the records from <paramref name="LogEnd"/> on. All records below must be durable on the sender,
/// because the leader treats the fetch as their acknowledgement.
/// </summary>
/// <param name="ClusterId">The sender's cluster id.</param>
/// <param name="From">The fetching replica.</param>
/// <param name="To">The target replica; None on the receiving side, because Fetch has no such field.</param>
/// <param name="Epoch">The sender's current epoch.</param>
/// <param name="LogEnd">The sender's log end offset and the epoch of its last record.</param>
/// <param name="HighWatermark">The sender's high watermark (KIP-1166).</param>
/// <param name="MaxWaitMs">How long the leader may wait for new data.</param>
public sealed record FetchCall(
    string ClusterId,
    ReplicaKey From,
    ReplicaKey To,
    LeaderEpoch Epoch,
    EpochStart LogEnd,
    Offset HighWatermark,
    int MaxWaitMs)
    : QuorumCall(ClusterId, From, To, Epoch);
