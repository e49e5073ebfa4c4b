using System;
using System.Collections.Generic;
using System.Linq;
using Subtopology = Testbed.Wire.Messages.StreamsGroupTopologyValueSubtopology;

namespace Testbed.Node.Groups;

/// <summary>
/// Derives the partition counts of a topology's repartition topics from those of its source topics. The
/// counts must equal Kafka's, because Kafka may have created the topics.
/// </summary>
internal sealed class DerivedCounts
{
    private readonly Dictionary<string, int> _counts = new(StringComparer.Ordinal);
    private readonly HashSet<string> _given = new(StringComparer.Ordinal);    // sources and fixed counts
    private readonly SortedSet<int> _fixedCounts = [];

    /// <summary>A repartition topic gets one partition for each task of the first writer.</summary>
    public DerivedCounts(StreamsTopology topology, Func<string, int> sourceCount)
    {
        var all = topology.Subtopologies;
        foreach (var topic in all.SelectMany(static it => it.RepartitionSourceTopics))
        {
            if (topic.Partitions > 0)
            {
                Give(topic.Name, topic.Partitions);
                _fixedCounts.Add(topic.Partitions);
            }
        }
        foreach (var topic in all.SelectMany(static it => it.SourceTopics))
        {
            Give(topic, sourceCount(topic));
        }
        var waiting = all.ToList();
        while (waiting.RemoveAll(TryDeriveSinks) > 0)
        {
            // A subtopology may precede the writer of its input, so each pass can enable another.
        }
        CopartitionGroups =
        [
            .. all.SelectMany(static it => it.CopartitionGroups, static (it, group) => group.SourceTopics
                .Select(index => it.SourceTopics[index])
                .Union(group.RepartitionSourceTopics.Select(index => it.RepartitionSourceTopics[index].Name))
                .ToList()),
        ];
    }

    /// <summary>
    /// The sets of topics that the application joins, and that therefore need equal counts.
    /// </summary>
    public List<List<string>> CopartitionGroups { get; }

    /// <summary>Returns 0 for a topic to which no path leads.</summary>
    public int Of(string topic) => _counts.GetValueOrDefault(topic);

    public int TasksOf(Subtopology subtopology) => StreamsTopology.InputsOf(subtopology).Select(Of).Max();

    /// <summary>
    /// Adapts derived counts to the topics with which they are joined. If all joined counts are derived,
    /// Kafka prefers a fixed count from elsewhere in the topology to the largest of them.
    /// </summary>
    public void Copartition()
    {
        foreach (var joined in CopartitionGroups.Where(static it => it.Count > 0))
        {
            var count = joined.Find(_given.Contains) is { } given ? Of(given)
                : _fixedCounts.Count == 1 ? _fixedCounts.Min
                : joined.Select(Of).Max();
            foreach (var topic in joined.Where(it => !_given.Contains(it)))
            {
                _counts[topic] = count;
            }
        }
    }

    private void Give(string topic, int count)
    {
        _counts[topic] = count;
        _given.Add(topic);
    }

    private bool TryDeriveSinks(Subtopology writer)
    {
        var tasks = TasksOf(writer);
        if (tasks > 0)
        {
            writer.RepartitionSinkTopics.ForEach(topic => _counts.TryAdd(topic, tasks));
        }
        return tasks > 0;
    }
}
