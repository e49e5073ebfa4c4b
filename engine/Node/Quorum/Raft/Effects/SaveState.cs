namespace Testbed.Node.Quorum;

/// <summary>Save the election state durably: write a file, rename it, and sync the directory.</summary>
public sealed record SaveState(QuorumState State) : RaftEffect;
