using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// The base class of the Raft roles, each of which holds the state that only it needs. Message handlers
/// update that state, and <see cref="Act"/> decides what follows from it.
/// </summary>
internal abstract class Role
{
    public abstract RaftRole Kind { get; }

    /// <summary>When <see cref="Act"/> must run even if no message arrives.</summary>
    public abstract Instant Deadline { get; }

    /// <summary>Whether this replica is the leader or has recently heard from the leader.</summary>
    public virtual bool HasLiveLeader => false;

    /// <summary>
    /// Does all work that is due; an immediate second call does nothing. The core calls it after every event
    /// and again after each role change.
    /// </summary>
    public abstract void Act();

    /// <summary>Called after the replica has changed to another role.</summary>
    public virtual void End()
    {
    }
}
