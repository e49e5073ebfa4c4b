using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// The model of CreateTopics, CreatePartitions and DeleteTopics, with the placement of new replicas.
/// </summary>
internal static class TopicDecisions
{
    private const string Minimum = "min.insync.replicas";

    public static void Judge(JudgedStep step)
    {
        switch (step.Request, step.Response)
        {
            case (CreateTopicsRequest request, CreateTopicsResponse response):
                request.Topics.ForEach(topic => JudgeCreation(
                    step, request, topic, response.Topics.Single(it => it.Name == topic.Name)));
                break;
            case (CreatePartitionsRequest request, CreatePartitionsResponse response):
                request.Topics.ForEach(topic => JudgeGrowth(
                    step, request, topic, response.Results.Single(it => it.Name == topic.Name).ErrorCode));
                break;
            case (DeleteTopicsRequest request, DeleteTopicsResponse response):
                response.Responses.ForEach(result => JudgeDeletion(step, request, result));
                break;
            default:
                break;
        }
    }

    /// <summary>Whether an operator's min.insync.replicas takes the place of the default.</summary>
    public static bool IsMinimumChosen(JudgedStep step) => step.Term.Machine.Setting(Minimum) is not null
        || step.Before.Configs(DefaultMinimum.Resource).ContainsKey("chosen")
        || step.Before.Configs(ConfigResource.Cluster).Find(Minimum) is not (null or "1")
        || step.Before.Brokers.Any(
            it => step.Before.Configs(new(ConfigResourceType.Broker, $"{it.Id}")).ContainsKey(Minimum));

    private static void JudgeCreation(
        JudgedStep step,
        CreateTopicsRequest request,
        CreateTopicsRequestCreatableTopic topic,
        CreateTopicsResponseCreatableTopicResult result)
    {
        var (image, name, machine) = (step.Before, topic.Name, step.Term.Machine);
        var rows = topic.Assignments.OrderBy(static it => it.PartitionIndex).ToList();
        var given = rows.Count > 0 ? rows.ConvertAll(static it => it.BrokerIds) : null;
        var count = given?.Count
            ?? (topic.NumPartitions == -1 ? machine.Setting("num.partitions", 1) : topic.NumPartitions);
        var factor = given?[0].Count ?? (topic.ReplicationFactor == -1
            ? machine.Setting("default.replication.factor", int.Clamp(HostsOf(image).Count(), 1, 3))
            : topic.ReplicationFactor);
        var isMalformed = request.Topics.Count(it => it.Name == name) > 1 || name == MetadataQuorum.Topic
            || (given is not null && (topic.NumPartitions, topic.ReplicationFactor) != (-1, -1));
        var isTooLarge = result.ErrorCode == ErrorCode.PolicyViolation
            && request.Topics.Exists(static it => it.NumPartitions > Limits.PartitionsPerRequest);
        var hasGap = rows.Where(static (row, index) => row.PartitionIndex != index).Any();
        var isMade = step.Expect(
            result.ErrorCode,
            (isMalformed, ErrorCode.InvalidRequest),
            (!IsFreeName(image, name), ErrorCode.InvalidTopicException),
            (image.Topic(name) is not null, ErrorCode.TopicAlreadyExists),
            (topic.Configs.Exists(static it => it.Value == "soon"), ErrorCode.InvalidConfig),
            (topic.Configs.Count > 0 && result.ErrorCode != ErrorCode.None, ErrorCode.InvalidConfig),
            (count < 1, ErrorCode.InvalidPartitions),
            (count > Limits.PartitionsPerRequest || isTooLarge, ErrorCode.PolicyViolation),
            (given is null && !CanPlace(image, factor), ErrorCode.InvalidReplicationFactor),
            (hasGap || !CanUse(image, given, factor), ErrorCode.InvalidReplicaAssignment));
        if (RequireChange(step, name, isMade && !request.ValidateOnly) is { } made)
        {
            var configs = step.After.Configs(new ConfigResource(ConfigResourceType.Topic, name));
            configs = WithoutDefaults(step, topic, configs, factor);
            step.Require(
                made.Id == result.TopicId && made.Partitions.Count == count
                    && topic.Configs.TrueForAll(it => configs.ContainsKey(it.Name))
                    && configs.All(
                        it => topic.Configs.FindLast(one => one.Name == it.Key)?.Value == it.Value),
                $"{name} must have exactly the requested partitions and configs");
            JudgePlacement(step, [.. made.Partitions], given, factor);
        }
    }

    /// <summary>Judges the configs that the controller adds to a new topic, and returns the others.</summary>
    private static ImmutableSortedDictionary<string, string> WithoutDefaults(
        JudgedStep step,
        CreateTopicsRequestCreatableTopic topic,
        ImmutableSortedDictionary<string, string> configs,
        long factor)
    {
        if (!topic.Configs.Exists(static it => it.Name == Minimum))
        {
            step.Require(
                configs.Find(Minimum) == (factor >= 3 && !IsMinimumChosen(step) ? "2" : null),
                $"{topic.Name} must get {Minimum}=2 exactly if it has three replicas and no value is set");
            configs = configs.Remove(Minimum);
        }
        return configs;
    }

    private static void JudgeGrowth(
        JudgedStep step, CreatePartitionsRequest request, CreatePartitionsRequestTopic topic, ErrorCode error)
    {
        var (image, name) = (step.Before, topic.Name);
        var old = image.Topic(name)?.Partitions ?? [];
        var factor = old is [var first, ..] ? first.Replicas.Count - first.AddingReplicas.Count : 1;
        var given = topic.Assignments?.ConvertAll(static it => it.BrokerIds);
        var added = topic.Count - old.Count;
        var isMalformed = request.Topics.Count(it => it.Name == name) > 1 || name is ['_', '_', ..];
        var fits = (given?.Count ?? added) == added && CanUse(image, given, factor);
        var isMade = step.Expect(
            error,
            (isMalformed, ErrorCode.InvalidRequest),
            (old.Count == 0, ErrorCode.UnknownTopicOrPartition),
            (added < 1, ErrorCode.InvalidPartitions),
            (added > Limits.PartitionsPerRequest, ErrorCode.PolicyViolation),
            (given is null && !CanPlace(image, factor), ErrorCode.InvalidReplicationFactor),
            (!fits, ErrorCode.InvalidReplicaAssignment));
        if (RequireChange(step, name, isMade && !request.ValidateOnly) is { Partitions: var made })
        {
            step.Require(
                made.Count == topic.Count && made.Take(old.Count).SequenceEqual(old),
                $"{name} must keep its partitions and get the requested count");
            JudgePlacement(step, [.. made.Skip(old.Count)], given, factor);
        }
    }

    private static void JudgeDeletion(
        JudgedStep step, DeleteTopicsRequest request, DeleteTopicsResponseDeletableTopicResult result)
    {
        var topic = result.Name is null ? step.Before.Topic(result.TopicId) : step.Before.Topic(result.Name);
        var (name, id) = (topic?.Name ?? result.Name, topic?.Id ?? result.TopicId);
        var mentions = request.TopicNames.Count(it => it == name)
            + request.Topics.Count(it => it.Name is not null && it.Name == name)
            + request.Topics.Count(it => !it.TopicId.IsZero && it.TopicId == id);
        var isBoth =
            request.Topics.Exists(it => it.Name is not null && it.Name == name && !it.TopicId.IsZero);
        var isDeleted = step.Expect(
            result.ErrorCode,
            (mentions != 1 || isBoth, ErrorCode.InvalidRequest),
            (step.Term.Machine.Setting("delete.topic.enable") == "false", ErrorCode.TopicDeletionDisabled),
            (topic is not null && step.IsProtected(name), ErrorCode.PolicyViolation),
            (topic is null, name is null ? ErrorCode.UnknownTopicId : ErrorCode.UnknownTopicOrPartition));
        step.Require(RequireChange(step, name ?? "", isDeleted) is null, $"{name} must be deleted");
    }

    /// <summary>
    /// Requires that the topic changes exactly if it should. Returns the changed topic, or null.
    /// </summary>
    private static TopicImage? RequireChange(JudgedStep step, string name, bool shouldChange)
    {
        var after = step.After.Topic(name);
        step.Require(
            ReferenceEquals(step.Before.Topic(name), after) != shouldChange,
            $"{name} must {(shouldChange ? "change" : "stay as it is")}");
        return shouldChange ? after : null;
    }

    private static void JudgePlacement(
        JudgedStep step, List<PartitionImage> partitions, List<List<int>>? given, long factor)
    {
        var image = step.Before;
        var (room, best) = (step.Term.Room, FirstChoice(step, HostsOf(image)));
        var racks = long.Min(factor, HostsOf(image).DistinctBy(static it => it.Rack).Count());
        foreach (var (index, it) in partitions.Index())
        {
            var first = FirstChoice(step, it.Replicas.Select(id => image.Broker(new NodeId(id))!));
            step.Require(
                it.Isr.SequenceEqual(first)
                    && it.Leader.Value == it.Isr[0],
                "a new partition's ISR must be its active replicas with room, and the first must lead");
            var hosts = HostsOf(image).Where(host => it.Replicas.Contains(host.Id.Value)).ToList();
            step.Require(
                given?[index].SequenceEqual(it.Replicas) ?? (hosts.Count == factor
                    && hosts.DistinctBy(static host => host.Rack).Count() == racks
                    && it.Leader.Value == it.Replicas[0]),
                "new replicas must be placed as requested, or else on distinct brokers and racks");
            step.Require(
                hosts.TrueForAll(host => host.Directories.Except(host.CordonedDirectories)
                    .Contains(it.DirectoryOf(host.Id.Value))),
                "a new replica must get a working directory that is not cordoned");
            step.Require(
                hosts.TrueForAll(host => !host.IsActive || room.IsFull(host)
                    || room.OpenDirectories(host).Contains(it.DirectoryOf(host.Id.Value))),
                "a new replica must avoid a full directory");
            step.Require(
                given is not null || racks > 1 || best.Count < factor || it.Replicas.All(best.Contains),
                "new replicas must avoid fenced and full brokers");
        }
        var leaders = int.Min(partitions.Count, best.Count);
        step.Require(
            given is not null || partitions.DistinctBy(static it => it.Leader).Count() == leaders,
            "new leaders must be spread over the active brokers");
    }

    /// <summary>Returns the active brokers, without the full ones unless all are full.</summary>
    private static List<int> FirstChoice(JudgedStep step, IEnumerable<BrokerImage> brokers)
    {
        var active = brokers.Where(static it => it.IsActive).ToList();
        var withRoom = active.FindAll(it => !step.Term.Room.IsFull(it));
        return (withRoom.Count > 0 ? withRoom : active).ConvertAll(static it => it.Id.Value);
    }

    private static bool IsFreeName(MetadataImage image, string name) =>
        ImageFacts.IsTopicName(name)
        && !image.Topics.Any(it => it.Name != name && it.Name.Replace('_', '.') == name.Replace('_', '.'));

    public static IEnumerable<BrokerImage> HostsOf(MetadataImage image) =>
        image.Brokers.Where(static it =>
            (it.IsFenced || !it.IsShuttingDown) && it.Directories.Except(it.CordonedDirectories).Any());

    private static bool CanPlace(MetadataImage image, long factor) =>
        factor >= 1 && factor <= HostsOf(image).Count() && HostsOf(image).Any(static it => it.IsActive);

    private static bool CanUse(MetadataImage image, List<List<int>>? given, long factor) =>
        given is null || given.TrueForAll(replicas => replicas.Count == factor
            && ImageFacts.IsAssignment(image, replicas)
            && replicas.Exists(id => ImageFacts.IsActive(image, id)));
}
