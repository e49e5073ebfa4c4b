using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>An operator who runs `testbed health` during the faults, and when they have ended.</summary>
internal sealed record HealthWatcherPlan : OperatorPlan
{
    /// <summary>A node whose restart is blocked after the run, until the check has named it.</summary>
    public int? BlockedNode { get; init; }

    public RestartBlocker Blocker { get; init; }

    /// <summary>A broker whose disks hang after the run, while writes must go on.</summary>
    public int? SickNode { get; init; }

    /// <summary>Freezes the sick broker's process instead.</summary>
    public bool IsFrozen { get; init; }

    /// <summary>Only slows the sick broker's disks, and slightly those of the others.</summary>
    public bool IsSlow { get; init; }

    /// <summary>A second broker is sick at the same time, if the cluster can spare it.</summary>
    public bool HasTwoSick { get; init; }

    /// <summary>A node that is down after the run, until the check has named it and its partitions.</summary>
    public int? StoppedNode { get; init; }

    /// <summary>A node whose disk is almost full after the run, until the check has named it.</summary>
    public int? CrowdedNode { get; init; }

    /// <summary>A broker on which a batch is damaged after the run, until a scrub has repaired it.</summary>
    public int? DamagedNode { get; init; }

    /// <summary>A node whose metadata log is damaged after the run, until a scrub has it replaced.</summary>
    public int? DamagedMetadataNode { get; init; }

    /// <summary>That node is stopped cleanly instead, and started again.</summary>
    public bool StopsAfterDamage { get; init; }

    /// <summary>A broker of which single files are harmed at the end, while all nodes are down.</summary>
    public int? HarmedNode { get; init; }

    /// <summary>Before that, an unclean election makes that broker truncate acknowledged records.</summary>
    public bool IsTruncatedFirst { get; init; }
}
