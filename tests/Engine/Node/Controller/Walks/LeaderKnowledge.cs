using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// A partition leader's view: its applied metadata, which may be stale, and the responses to its ISR reports.
/// </summary>
internal sealed class LeaderKnowledge(AppliedMetadata applied)
{
    private readonly List<(long OffsetLast, MetadataImage Image)> _images = [];
    private readonly SortedDictionary<(Uuid Topic, int Partition), PartitionImage> _answers = [];

    public void OnCommitted(Offset end, MetadataImage image) => _images.Add((end.Value - 1, image));

    public void OnGranted(Uuid topic, PartitionImage partition) =>
        _answers[(topic, partition.Index)] = partition;

    /// <summary>The metadata as the broker knows it; null when it knows none.</summary>
    public MetadataImage? Metadata(NodeId broker) =>
        _images.FindLast(row => row.OffsetLast <= applied.Of(broker)).Image;

    /// <summary>The partition as its leader knows it; null while that does not know that it leads.</summary>
    public PartitionImage? Partition(TopicImage topic, PartitionImage current)
    {
        var told = Metadata(current.Leader)?.Topic(topic.Id)?.Partitions.ElementAtOrDefault(current.Index);
        var granted = _answers.GetValueOrDefault((topic.Id, current.Index));
        var newest = told is null || granted?.PartitionEpoch > told.PartitionEpoch ? granted : told;
        return newest?.LeaderEpoch == current.LeaderEpoch ? newest : null;
    }
}
