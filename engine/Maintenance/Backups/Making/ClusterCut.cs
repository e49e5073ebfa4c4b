using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Node.Backups;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Backups;

/// <summary>
/// The metadata and the ends of all partitions at one instant. See <see cref="BackupCuts"/>.
/// </summary>
/// <param name="Metadata">A snapshot of the metadata, in the format of the metadata log's snapshots.</param>
/// <param name="Partitions">The partitions of the chosen topics, by topic and number.</param>
/// <param name="Directories">The ids of the brokers' log directories.</param>
/// <param name="Processes">The incarnation ids of the brokers that have answered.</param>
/// <param name="Settings">The settings that the chosen topics have from a broker.</param>
/// <param name="UnknownExcluded">The excluded topics that the cluster does not have.</param>
internal sealed record ClusterCut(
    byte[] Metadata,
    List<CutPartition> Partitions,
    List<Uuid> Directories,
    List<Uuid> Processes,
    List<InheritedSetting> Settings,
    List<string> UnknownExcluded);

/// <summary>A partition at a cut.</summary>
/// <param name="TopicId">Its topic.</param>
/// <param name="Name">Its name.</param>
/// <param name="Leader">The broker that has led it.</param>
/// <param name="Ends">The answer of that broker, or null if no leader has known the ends.</param>
internal sealed record CutPartition(
    Uuid TopicId, TopicPartition Name, NodeId Leader, DescribeLogDirsResponseEnd? Ends)
{
    /// <summary>True if its topic is the target of an unfinished restore.</summary>
    public bool IsBeingRestored { get; init; }
}
