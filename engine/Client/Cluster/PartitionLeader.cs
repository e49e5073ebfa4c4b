using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// The leader of a partition, as cached by this client. The topic id is zero if the broker reports none.
/// </summary>
public readonly record struct PartitionLeader(NodeId Node, LeaderEpoch Epoch, Uuid TopicId);
