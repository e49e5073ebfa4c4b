using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Notified of assignment changes while the consumer polls or closes. The consumer awaits each call. A
/// listener may commit and seek, but must not poll.
/// </summary>
public interface IRebalanceListener
{
    /// <summary>
    /// Called with the newly assigned partitions. The list is empty if a rebalance added none.
    /// </summary>
    EngineTask OnAssigned(IReadOnlyList<TopicPartition> partitions);

    /// <summary>
    /// Called before partitions are revoked. This is the last chance to commit their offsets.
    /// </summary>
    EngineTask OnRevoked(IReadOnlyList<TopicPartition> partitions);

    /// <summary>
    /// Called when other members may already own the partitions. Their offsets can no longer be committed.
    /// </summary>
    EngineTask OnLost(IReadOnlyList<TopicPartition> partitions);
}
