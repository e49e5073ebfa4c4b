using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using InternalTopic = Testbed.Wire.Messages.StreamsGroupTopologyValueTopicInfo;

namespace Testbed.Node.Groups;

/// <summary>The tasks and internal topics that a topology has with the cluster's current topics.</summary>
internal sealed class TopologyLayout
{
    private readonly SortedDictionary<string, (int Count, bool IsStateful)> _tasks =
        new(StringComparer.Ordinal);

    public TopologyLayout(StreamsTopology topology, IGroupTopics topics, long topicsHash)
    {
        (Topology, TopicsHash) = (topology, topicsHash);
        Obstacle = CheckSources(topics) ?? Derive(topics);
    }

    public StreamsTopology Topology { get; }

    public long TopicsHash { get; }

    /// <summary>The reason why the group can have no tasks; null if the group is ready.</summary>
    public (StreamsStatus Code, string Detail)? Obstacle { get; }

    /// <summary>The internal topics to create.</summary>
    public IReadOnlyList<(InternalTopic Topic, int Partitions)> Missing { get; private set; } = [];

    /// <summary>The active copies of all tasks. There are none unless the group is ready.</summary>
    public IEnumerable<StreamsTask> Tasks => _tasks.SelectMany(
        static it => Enumerable.Range(0, it.Value.Count), static (it, i) => new StreamsTask(it.Key, i));

    public bool Has(StreamsTask task) =>
        task.Partition >= 0 && task.Partition < _tasks.GetValueOrDefault(task.Subtopology).Count;

    /// <summary>Only a task with a changelog can have standby copies.</summary>
    public bool IsStateful(StreamsTask task) => _tasks[task.Subtopology].IsStateful;

    private (StreamsStatus, string)? CheckSources(IGroupTopics topics)
    {
        var missing = Topology.Subtopologies.SelectMany(static it => it.SourceTopics).Distinct()
            .Where(name => topics.Find(name) is null)
            .ToList();
        if (missing.Count > 0)
        {
            var names = string.Join(", ", missing);
            return (StreamsStatus.MissingSourceTopics, $"Source topics are missing; create {names}");
        }
        // Kafka may have stored an invalid topology while a source topic was missing.
        return TopologyRules.Problem(Topology) is { } problem ? Mispartitioned(problem) : null;
    }

    private (StreamsStatus, string)? Derive(IGroupTopics topics)
    {
        var counts = new DerivedCounts(Topology, name => topics.Find(name)!.Partitions);
        counts.Copartition();
        if (counts.CopartitionGroups.Find(it => it.DistinctBy(counts.Of).Count() > 1) is { } joined)
        {
            return Mispartitioned("Joined topics need equal partition counts, but "
                + string.Join(", ", joined.Select(name => $"{name} has {counts.Of(name)}")));
        }
        if (Topology.Subtopologies.Sum(it => (long)counts.TasksOf(it)) > Limits.StreamsTasks)
        {
            return Mispartitioned($"The topology has more than {Limits.StreamsTasks} tasks; split it");
        }
        var needed = InternalTopics(counts);
        foreach (var (topic, partitions) in needed)
        {
            if (topics.Find(topic.Name) is { } found && found.Partitions != partitions)
            {
                return Mispartitioned($"The internal topic {found.Name} has {found.Partitions} partitions, "
                    + $"but needs {partitions}. Reset the application, or add the missing partitions");
            }
        }
        Missing = needed.FindAll(it => topics.Find(it.Topic.Name) is null);
        if (Missing.Count > 0)
        {
            var names = string.Join(", ", Missing.Select(static it => it.Topic.Name));
            return (StreamsStatus.MissingInternalTopics, $"Internal topics are missing: {names}");
        }
        foreach (var it in Topology.Subtopologies)
        {
            _tasks.Add(it.SubtopologyId, (counts.TasksOf(it), it.StateChangelogTopics.Count > 0));
        }
        return null;
    }

    /// <summary>A changelog needs one partition for each task that writes it.</summary>
    private List<(InternalTopic Topic, int Partitions)> InternalTopics(DerivedCounts counts)
    {
        var needed = new List<(InternalTopic Topic, int Partitions)>();
        foreach (var it in Topology.Subtopologies)
        {
            var tasks = counts.TasksOf(it);
            needed.AddRange(it.RepartitionSourceTopics.Select(topic => (topic, counts.Of(topic.Name))));
            needed.AddRange(it.StateChangelogTopics.Select(topic => (topic, tasks)));
        }
        return [.. needed.GroupBy(static it => it.Topic.Name, (_, same) => same.MaxBy(it => it.Partitions))];
    }

    private static (StreamsStatus, string) Mispartitioned(string detail) =>
        (StreamsStatus.IncorrectlyPartitionedTopics, detail);
}

/// <summary>The status codes of a StreamsGroupHeartbeat response.</summary>
internal enum StreamsStatus
{
    StaleTopology = 0,
    MissingSourceTopics = 1,
    IncorrectlyPartitionedTopics = 2,
    MissingInternalTopics = 3,
    ShutdownApplication = 4,
    AssignmentDelayed = 5,
    MissingClientTags = 6,
}
