namespace Testbed.Node.Quorum;

/// <summary>The result of appending records to the metadata log.</summary>
public enum AppendOutcome
{
    /// <summary>The records are committed and have been delivered to the listener.</summary>
    Committed,

    /// <summary>
    /// Nothing was appended, because this node is not the leader or is not ready to lead yet.
    /// </summary>
    NotLeader,

    /// <summary>
    /// This node lost leadership before the commit. The records may still be committed, all or none.
    /// </summary>
    Unknown,
}
