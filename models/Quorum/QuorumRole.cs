namespace Testbed.Models.Quorum;

/// <summary>
/// A voter's role in its current epoch. The table shows which steps change the role.
/// <code>
///   from                      step             to
///   Follower, Candidate       Ask              Prospective
///   Prospective               Stand            Candidate, in the next epoch
///   Candidate                 Lead             Leader
///   Leader                    Resign, Crash    Follower
///   Prospective, Candidate    Copy             Follower
///   any                       Vote, Copy       Follower, if the peer is in a later epoch
/// </code>
/// </summary>
public enum QuorumRole
{
    /// <summary>Follows a leader, or waits for one.</summary>
    Follower,

    /// <summary>Requests pre-votes before it starts an election.</summary>
    Prospective,

    /// <summary>Requests votes in its epoch.</summary>
    Candidate,

    Leader,
}
