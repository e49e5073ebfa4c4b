using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>
/// The result of a leader election. The leader is None if no replica qualifies. A leader that is not clean
/// may lack committed records.
/// </summary>
public readonly record struct LeaderChoice(NodeId Leader, bool IsClean);
