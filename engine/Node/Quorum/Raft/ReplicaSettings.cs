namespace Testbed.Node.Quorum;

/// <summary>The identity and timeouts of a Raft replica.</summary>
public sealed record ReplicaSettings(string ClusterId, ReplicaKey Key, RaftTimeouts Timeouts);
