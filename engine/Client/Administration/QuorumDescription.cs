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

/// <summary>The replication progress of one replica of the metadata log.</summary>
/// <param name="Id">The replica's node id.</param>
/// <param name="Directory">The id of the replica's log directory; zero if not reported.</param>
/// <param name="LogEnd">The replica's log end offset, which it fetches next.</param>
public sealed record QuorumReplica(NodeId Id, Uuid Directory, Offset LogEnd)
{
    /// <summary>The time of the replica's last fetch, in Unix milliseconds; null if unknown.</summary>
    public long? LastFetchMs { get; init; }

    /// <summary>When the replica was last caught up, in Unix milliseconds; null if unknown.</summary>
    public long? LastCaughtUpMs { get; init; }

    /// <summary>The addresses at which other nodes reach a voter, by listener name.</summary>
    public IReadOnlyList<KeyValuePair<string, NetworkAddress>> Endpoints { get; init; } = [];
}
