using Testbed.Foundation;

namespace Testbed.Models.Replication;

/// <summary>The fields of a batch that must be equal on all replicas. The end offset is exclusive.</summary>
internal readonly record struct TracedBatch(Offset Start, Offset End, LeaderEpoch Epoch, uint Crc);
