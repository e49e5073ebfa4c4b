using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Wire.Messages;
using InternalTopic = Testbed.Wire.Messages.StreamsGroupTopologyValueTopicInfo;
using Subtopology = Testbed.Wire.Messages.StreamsGroupTopologyValueSubtopology;

namespace Testbed.Node.Groups;

/// <summary>The topics that a Kafka Streams application reads and writes, by subtopology.</summary>
internal sealed class StreamsTopology(StreamsGroupTopologyValue value)
{
    /// <summary>The content of the topology's record. It must not be changed.</summary>
    public StreamsGroupTopologyValue Value => value;

    /// <summary>Kafka Streams numbers the subtopologies, and this is their numeric order.</summary>
    public IReadOnlyList<Subtopology> Subtopologies { get; } =
    [
        .. value.Subtopologies.OrderBy(static it => it.SubtopologyId.Length)
            .ThenBy(static it => it.SubtopologyId, StringComparer.Ordinal),
    ];

    public SortedSet<string> Topics =>
        field ??= new(Subtopologies.SelectMany(TopicsOf), StringComparer.Ordinal);

    /// <summary>The ids of the subtopologies that read each topic.</summary>
    public ILookup<string, string> Readers => field ??= Subtopologies
        .SelectMany(InputsOf, static (it, topic) => (topic, it.SubtopologyId))
        .ToLookup(static it => it.topic, static it => it.SubtopologyId);

    public static StreamsTopology Of(StreamsGroupHeartbeatRequestTopology sent) =>
        new(new() { Epoch = sent.Epoch, Subtopologies = sent.Subtopologies.ConvertAll(Copy) });

    public static IEnumerable<string> InputsOf(Subtopology subtopology) =>
        subtopology.SourceTopics.Union(subtopology.RepartitionSourceTopics.Select(static it => it.Name));

    public static IEnumerable<string> TopicsOf(Subtopology subtopology) => subtopology.SourceTopics
        .Concat(subtopology.RepartitionSinkTopics)
        .Concat(InternalTopicsOf(subtopology).Select(static it => it.Name));

    public static IEnumerable<InternalTopic> InternalTopicsOf(Subtopology subtopology) =>
        subtopology.RepartitionSourceTopics.Concat(subtopology.StateChangelogTopics);

    /// <summary>Compares everything but the order of the subtopologies.</summary>
    public bool IsSameAs(StreamsTopology other) =>
        value.Epoch == other.Value.Epoch && Match(Subtopologies, other.Subtopologies, AreSame);

    private static bool AreSame(Subtopology one, Subtopology other) =>
        one.SubtopologyId == other.SubtopologyId
        && one.SourceTopics.SequenceEqual(other.SourceTopics)
        && one.RepartitionSinkTopics.SequenceEqual(other.RepartitionSinkTopics)
        && Match(one.RepartitionSourceTopics, other.RepartitionSourceTopics, AreSame)
        && Match(one.StateChangelogTopics, other.StateChangelogTopics, AreSame)
        && Match(one.CopartitionGroups, other.CopartitionGroups, static (left, right) =>
            left.SourceTopics.SequenceEqual(right.SourceTopics)
            && left.RepartitionSourceTopics.SequenceEqual(right.RepartitionSourceTopics));

    private static bool AreSame(InternalTopic one, InternalTopic other) =>
        (one.Name, one.Partitions, one.ReplicationFactor)
            .Equals((other.Name, other.Partitions, other.ReplicationFactor))
        && Match(one.TopicConfigs, other.TopicConfigs, static (left, right) =>
            (left.Key, left.Value).Equals((right.Key, right.Value)));

    private static bool Match<T>(IReadOnlyList<T> one, IReadOnlyList<T> other, Func<T, T, bool> areSame) =>
        one.Count == other.Count && one.Zip(other, areSame).All(static isSame => isSame);

    private static Subtopology Copy(StreamsGroupHeartbeatRequestSubtopology sent) => new()
    {
        SubtopologyId = sent.SubtopologyId,
        SourceTopics = sent.SourceTopics,
        RepartitionSinkTopics = sent.RepartitionSinkTopics,
        RepartitionSourceTopics = sent.RepartitionSourceTopics.ConvertAll(Copy),
        StateChangelogTopics = sent.StateChangelogTopics.ConvertAll(Copy),
        CopartitionGroups = sent.CopartitionGroups.ConvertAll(static it =>
            new StreamsGroupTopologyValueCopartitionGroup
            {
                SourceTopics = it.SourceTopics,
                RepartitionSourceTopics = it.RepartitionSourceTopics,
            }),
    };

    private static InternalTopic Copy(StreamsGroupHeartbeatRequestTopicInfo sent) => new()
    {
        Name = sent.Name,
        Partitions = sent.Partitions,
        ReplicationFactor = sent.ReplicationFactor,
        TopicConfigs = sent.TopicConfigs.ConvertAll(
            static it => new StreamsGroupTopologyValueTopicConfig { Key = it.Key, Value = it.Value }),
    };
}
