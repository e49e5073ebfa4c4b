using Testbed.Foundation;
using Testbed.Node.Quorum;

namespace Testbed.Tests.Engine.Node.Quorum;

/// <summary>
/// A question on its way, or its answer on the way back; an answer of null says that the question is lost. It
/// arrives only in the life of the asking replica that it began in.
/// </summary>
internal sealed record RaftMessage(NodeId Asker, int AskerLife, NodeId Asked, QuorumCall Call)
{
    public bool IsAnswer { get; init; }

    public QuorumResponse? Answer { get; init; }

    public NodeId Target => IsAnswer ? Asker : Asked;
}
