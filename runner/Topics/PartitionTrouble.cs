using System;

namespace Testbed.Runner;

/// <summary>The replication problems by which `testbed topics --describe` can filter partitions.</summary>
[Flags]
public enum PartitionTrouble
{
    None = 0,

    /// <summary>Not all replicas are in sync; those that a reassignment adds do not count.</summary>
    UnderReplicated = 1,

    /// <summary>The partition has no leader.</summary>
    Unavailable = 2,

    /// <summary>The ISR is smaller than min.insync.replicas, so writes with acks=all fail.</summary>
    UnderMinIsr = 4,

    /// <summary>The ISR size equals min.insync.replicas. If it shrinks, writes with acks=all fail.</summary>
    AtMinIsr = 8,
}
