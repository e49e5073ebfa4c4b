using System.Text.Json.Serialization;
using Testbed.Sim.Formats;

namespace Testbed.Sim.Plans;

/// <summary>A danger for a <see cref="MaintenanceTask"/>. "The node" is the task's first one.</summary>
[JsonConverter(typeof(KebabCase<Danger>))]
internal enum Danger
{
    /// <summary>The node dies just before the task, and only the operator starts it.</summary>
    NodeDead,

    /// <summary>The node has died, and a replica's move to it is stuck.</summary>
    MoveStuck,

    /// <summary>One log directory of the node is offline, which only a restart mends.</summary>
    NodeBroken,

    /// <summary>For some seconds, the node would not return from a stop.</summary>
    RestartBlocked,

    /// <summary>Only the node has an intact copy of one batch.</summary>
    CopiesRotten,

    /// <summary>A forgotten run has left its note that it has replaced the node's disk.</summary>
    OldNote,

    /// <summary>Another broker has almost no free space.</summary>
    DiskTight,

    /// <summary>A broker dies when it is to get replicas, and stays down until the procedure stops.</summary>
    TargetDies,

    /// <summary>One of the task's shell commands goes wrong.</summary>
    CommandFails,
}
