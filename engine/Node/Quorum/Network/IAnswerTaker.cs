namespace Testbed.Node.Quorum;

/// <summary>Receives the responses to Raft requests, each in its own unit of work on the shard.</summary>
internal interface IAnswerTaker
{
    /// <summary>
    /// Called by the connection when a request completes. <paramref name="answer"/> is null if the request or
    /// its response was lost.
    /// </summary>
    void OnAnswer(QuorumCall call, QuorumAnswer? answer);
}
