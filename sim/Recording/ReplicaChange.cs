using Testbed.Foundation;

namespace Testbed.Sim.Recording;

/// <summary>The new state of a replica after a simulation step.</summary>
/// <param name="Step">The step, counted as in <see cref="RecordedEvents.Steps"/>.</param>
/// <param name="Time">The simulation time.</param>
/// <param name="Node">The node that hosts the replica.</param>
/// <param name="Partition">An index into <see cref="RunRecording.Partitions"/>.</param>
/// <param name="View">The state; null if the node is down or no longer hosts the partition.</param>
public readonly record struct ReplicaChange(
    long Step, Instant Time, NodeId Node, int Partition, PartitionView? View);
