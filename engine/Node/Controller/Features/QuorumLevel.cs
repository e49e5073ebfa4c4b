namespace Testbed.Node.Controller;

/// <summary>The state of kraft.version, which the Raft layer manages (KIP-853).</summary>
/// <param name="Level">0 for a static quorum, 1 for a dynamic quorum.</param>
/// <param name="Obstacle">An error message if the level cannot be raised now; otherwise null.</param>
public readonly record struct QuorumLevel(short Level, string? Obstacle);
