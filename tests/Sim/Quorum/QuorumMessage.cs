using Testbed.Foundation;
using Testbed.Models.Quorum;

namespace Testbed.Tests.Sim.Quorum;

internal enum QuorumMessageKind
{
    VoteRequest,
    QuorumVoteResponse,
    Fetch,
    Entries,
    Diverging,
}

/// <summary>A request or an answer between voters that has not arrived yet.</summary>
/// <param name="Kind">The message type.</param>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Epoch">The sender's.</param>
/// <param name="Log">The sender's when it was sent, or the part of it that matters.</param>
/// <param name="HighWatermark">The sender's.</param>
/// <param name="IsAwaited">The sender of a request still waits for its answer.</param>
internal sealed record QuorumMessage(
    QuorumMessageKind Kind, NodeId From, NodeId To, LeaderEpoch Epoch, QuorumModelLog Log,
    Offset HighWatermark,
    bool IsAwaited = true)
{
    public bool IsRequest => Kind is QuorumMessageKind.VoteRequest or QuorumMessageKind.Fetch;
}
