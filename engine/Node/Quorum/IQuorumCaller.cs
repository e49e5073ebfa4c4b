namespace Testbed.Node.Quorum;

/// <summary>The sender of a Raft request. The quorum gives it exactly one response.</summary>
public interface IQuorumCaller
{
    void Answer(QuorumAnswer answer);
}
