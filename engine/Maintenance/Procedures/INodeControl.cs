using Testbed.Foundation;

namespace Testbed.Maintenance.Procedures;

/// <summary>Acts on the machines of a cluster: through shell commands, or in the simulator.</summary>
internal interface INodeControl
{
    /// <summary>
    /// Returns null if the action has succeeded, and otherwise a sentence about its failure. An action that
    /// passes its limit is ended, and fails.
    /// </summary>
    EngineOp<string?> Run(NodeAction action, int node, long? limitMs);
}

/// <summary>The things that only the operator can do to a node.</summary>
internal enum NodeAction
{
    /// <summary>Returns only when the node's process has ended.</summary>
    Stop,

    /// <summary>Does anything to a stopped node except losing its data.</summary>
    Upgrade,

    /// <summary>Gives a stopped node empty directories.</summary>
    ReplaceDisk,

    /// <summary>Saves the directories of a stopped node.</summary>
    Backup,

    /// <summary>Replaces the directories of a stopped node with saved ones.</summary>
    Restore,

    Start,
}
