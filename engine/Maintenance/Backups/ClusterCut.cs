using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Backups;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Backups;

/// <summary>
/// The metadata and the ends of all partitions at one instant. See <see cref="BackupCuts"/>.
/// </summary>
/// <param name="Metadata">A snapshot of the metadata, in the format of the metadata log's snapshots.</param>
/// <param name="Partitions">The partitions, by topic and number.</param>
internal sealed record ClusterCut(byte[] Metadata, List<CutPartition> Partitions);

/// <summary>A partition at a cut.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Leader">The broker that has led it.</param>
/// <param name="Ends">What that broker has said.</param>
internal sealed record CutPartition(TopicPartition Name, NodeId Leader, DescribeLogDirsResponseEnd Ends);
