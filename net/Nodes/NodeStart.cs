namespace Testbed.Net;

/// <summary>The result of starting a node: the node, an error message, or neither if cancelled.</summary>
public readonly record struct NodeStart(NodeHost? Node, string? Problem);
