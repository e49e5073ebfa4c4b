using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>The metadata quorum, as its leader sees it.</summary>
/// <param name="Leader">The active controller.</param>
/// <param name="Epoch">The current leader epoch.</param>
/// <param name="HighWatermark">The end offset of the committed part of the metadata log.</param>
/// <param name="Voters">The controllers, including the leader.</param>
/// <param name="Observers">Nodes that replicate the metadata log without voting, such as brokers.</param>
public sealed record QuorumDescription(
    NodeId Leader,
    LeaderEpoch Epoch,
    Offset HighWatermark,
    IReadOnlyList<QuorumReplica> Voters,
    IReadOnlyList<QuorumReplica> Observers);
