using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// A replica's persistent election state. It must be durable before any message that depends on it is sent.
/// Change it only through the methods below. They assert that epochs increase and that the vote and the
/// leader are set once per epoch (Raft 5.2).
/// </summary>
/// <param name="Epoch">The highest known epoch; 0 before the first election.</param>
/// <param name="Leader">The node elected in this epoch, even if it has resigned; None if unknown.</param>
/// <param name="VotedFor">The replica voted for in this epoch. A candidate votes for itself.</param>
internal sealed record ElectionState(LeaderEpoch Epoch, NodeId Leader, ReplicaKey VotedFor)
{
    public static ElectionState Initial { get; } = new(new LeaderEpoch(0), NodeId.None, ReplicaKey.None);

    /// <summary>
    /// True if the replica started on an empty, unformatted disk and has not caught up since. It may be new,
    /// or it may have lost acknowledged records and its vote.
    /// </summary>
    public bool IsNewcomer { get; init; }

    /// <summary>
    /// True if the replica has set its damaged log aside, and has not caught up since. It neither votes nor
    /// stands for election, because it lacks records that it has acknowledged.
    /// </summary>
    public bool HasLostLog { get; init; }

    public ElectionState InEpoch(LeaderEpoch newer)
    {
        Invariant.Assert(newer > Epoch);
        return this with { Epoch = newer, Leader = NodeId.None, VotedFor = ReplicaKey.None };
    }

    public ElectionState VotingFor(ReplicaKey candidate)
    {
        Invariant.Assert(VotedFor.IsNone);
        Invariant.Assert(Leader == NodeId.None);
        return this with { VotedFor = candidate };
    }

    /// <summary>Called once the replica has all committed records.</summary>
    public ElectionState WithNothingLost() => this with { IsNewcomer = false, HasLostLog = false };

    public ElectionState LedBy(NodeId leader)
    {
        Invariant.Assert(Leader == NodeId.None || Leader == leader);
        return this with { Leader = leader };
    }
}
