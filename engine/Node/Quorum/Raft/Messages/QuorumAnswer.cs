using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// A Raft response. It always carries the responder's epoch and leader (None if unknown). The base type
/// itself is used for BeginQuorumEpoch, EndQuorumEpoch and all errors.
/// </summary>
public record QuorumAnswer(ErrorCode Error, LeaderEpoch Epoch, NodeId Leader)
{
    /// <summary>A locally created response which means that the connection was refused.</summary>
    public static QuorumAnswer NobodyThere { get; } =
        new(ErrorCode.NetworkException, LeaderEpoch.None, NodeId.None);

    /// <summary>
    /// The leader's address, for replicas that do not know the voters yet. The Raft core ignores it.
    /// </summary>
    public NetworkAddress? LeaderAddress { get; init; }
}
