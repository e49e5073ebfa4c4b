namespace Testbed.Node.Quorum;

/// <summary>The Raft state of a replica. <see cref="RaftCore"/> documents the transitions.</summary>
public enum RaftRole
{
    /// <summary>The replica knows no live leader.</summary>
    Unattached,

    /// <summary>The replica requests pre-votes, without raising its epoch (KIP-996).</summary>
    Prospective,

    /// <summary>The replica has raised its epoch, has voted for itself, and requests votes.</summary>
    Candidate,

    Follower,

    Leader,
}
