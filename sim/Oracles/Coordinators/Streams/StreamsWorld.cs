using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Sim.Plans;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The current topics and settings, as a streams group with a sample topology sees them.</summary>
internal sealed class StreamsWorld
{
    private readonly CoordinatorTerm _term;
    private readonly string _group;
    private readonly StreamsGroupTopologyValue _topology;

    public StreamsWorld(CoordinatorTerm term, string group, StreamsGroupTopologyValue topology)
    {
        (_term, _group, _topology) = (term, group, topology);
        Parts = [.. topology.Subtopologies.OrderBy(static it => it.SubtopologyId, StringComparer.Ordinal)];
        var counts = SampleTopology.Of(group, Parts[0].SubtopologyId).TaskCounts(PartitionsOf);
        var internals = Parts.Zip(counts ?? []).SelectMany(
            static it => it.First.StateChangelogTopics.Concat(it.First.RepartitionSourceTopics),
            (it, topic) => (Has: PartitionsOf(topic.Name), Needs: it.Second)).ToList();
        Obstacle = Parts.SelectMany(static it => it.SourceTopics).Any(it => PartitionsOf(it) == 0)
                ? StreamsStatus.MissingSourceTopics
            : counts is null || internals.Exists(static it => it.Has > 0 && it.Has != it.Needs)
                ? StreamsStatus.IncorrectlyPartitionedTopics
            : internals.Exists(static it => it.Has == 0) ? StreamsStatus.MissingInternalTopics
            : null;
        Tasks = Obstacle is not null ? [] :
        [
            .. Parts.Zip(counts!).SelectMany(
                static it => Enumerable.Range(0, it.Second),
                static (it, i) => new StreamsTask(it.First.SubtopologyId, i)),
        ];
    }

    public List<StreamsGroupTopologyValueSubtopology> Parts { get; }

    public StreamsStatus? Obstacle { get; }

    public List<StreamsTask> Tasks { get; }

    public int StandbyReplicas => (int)(Override("num.standby.replicas") is { } own
        ? Math.Min(own, Setting("max.standby.replicas"))
        : Setting("num.standby.replicas"));

    public StreamsInputs Inputs => new(
        TopicsHash.Of(new StreamsTopology(_topology).Topics, new ClusterTopics(_term.Node)),
        Obstacle is null ? _topology.Epoch : -1,
        $"{StandbyReplicas}");

    /// <summary>The members of a plan require at most one tag.</summary>
    public string? RequiredTag => _term.Image.Configs(new(ConfigResourceType.Group, _group))
        .GetValueOrDefault("streams.rack.aware.assignment.tags");

    public long Own(string name) => Override(name) ?? Setting(name);

    /// <summary>The bounds do not apply to a default that the operator has given.</summary>
    public long Bounded(string name) =>
        Override(name) is null && _term.Node.Values.InForce.IsGiven($"group.streams.{name}")
            ? Setting(name)
            : Math.Max(Setting($"min.{name}"), Math.Min(Own(name), Setting($"max.{name}")));

    public int PartitionsOf(string topic) => _term.Image.Topic(topic)?.Partitions.Count ?? 0;

    public bool IsStateful(StreamsTask task) =>
        Parts.Exists(it => it.SubtopologyId == task.Subtopology && it.StateChangelogTopics.Count > 0);

    /// <summary>Returns the input topics of one subtopology, or of all for null.</summary>
    public IEnumerable<string> InputsOf(string? subtopology) => Parts
        .Where(it => it.SubtopologyId == (subtopology ?? it.SubtopologyId))
        .SelectMany(
            static it => it.RepartitionSourceTopics.Select(topic => topic.Name).Concat(it.SourceTopics));

    private long Setting(string name) => _term.Setting($"group.streams.{name}");

    private long? Override(string name) =>
        _term.Image.Configs(new(ConfigResourceType.Group, _group)).TryGetValue($"streams.{name}", out var it)
            ? long.Parse(it, CultureInfo.InvariantCulture)
            : null;
}
