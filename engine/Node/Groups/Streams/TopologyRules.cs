using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Subtopology = Testbed.Wire.Messages.StreamsGroupTopologyValueSubtopology;

namespace Testbed.Node.Groups;

/// <summary>Finds the flaws of a topology that no change of the topics can mend.</summary>
internal static class TopologyRules
{
    /// <summary>Returns an error message, or null for a valid topology.</summary>
    public static string? Problem(StreamsTopology topology)
    {
        var all = topology.Subtopologies;
        if (topology.Value.Epoch < 0)
        {
            return $"the topology's epoch is {topology.Value.Epoch}; use 0 or more";
        }
        if (all.Count > Limits.Subtopologies
            || all.Sum(static it => StreamsTopology.TopicsOf(it).Count() + it.CopartitionGroups.Count)
                > Limits.TopologyTopics)
        {
            return $"a topology may have {Limits.Subtopologies} subtopologies and name topics "
                + $"{Limits.TopologyTopics} times; split the application";
        }
        if (all.DistinctBy(static it => it.SubtopologyId).Count() < all.Count)
        {
            return "two subtopologies have the same id";
        }
        if (all.FirstOrDefault(static it => Problem(it) is not null) is { } flawed)
        {
            return $"subtopology '{flawed.SubtopologyId}' {Problem(flawed)}";
        }
        var counts = new DerivedCounts(topology, sourceCount: static _ => 1);
        return all.SelectMany(StreamsTopology.InputsOf).FirstOrDefault(it => counts.Of(it) == 0) is { } topic
            ? $"no path leads from a source topic to the repartition topic '{topic}', so its partition "
                + "count is unknown"
            : null;
    }

    private static string? Problem(Subtopology it) =>
        it.SubtopologyId.Length > Limits.TopicNameMaxLength
            ? $"has an id of more than {Limits.TopicNameMaxLength} characters"
        : !StreamsTopology.InputsOf(it).Any() ? "reads no topic"
        : it.StateChangelogTopics.Find(static topic => topic.Partitions != 0) is { } changelog
            ? $"sets the partition count of the changelog '{changelog.Name}'; leave it at 0"
        : it.RepartitionSourceTopics.Find(static topic => topic.Partitions < 0) is { } repartition
            ? $"gives '{repartition.Name}' a negative partition count"
        : !it.CopartitionGroups.TrueForAll(group => AreIndexes(group.SourceTopics, it.SourceTopics.Count)
            && AreIndexes(group.RepartitionSourceTopics, it.RepartitionSourceTopics.Count))
            ? "has a copartition group with an index outside its topics"
        : null;

    private static bool AreIndexes(List<short> indexes, int count) =>
        indexes.TrueForAll(index => index >= 0 && index < count);
}
