using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Engine.Node;

/// <summary>Generates random admin requests for a controller, both valid and invalid.</summary>
internal sealed class AdminWishes(Prng prng, int brokers)
{
    private const int TopicsMax = 3;
    private const int PartitionsMax = 5;

    public (ControllerStep Step, Func<MetadataDraft, bool> Wish) Next(MetadataImage image, Func<Uuid> newId)
    {
        var name = $"t{prng.Below(TopicsMax)}";
        var topic = image.Topic(name);
        return prng.Below(topic is null ? 1 : 10) switch
        {
            0 => (ControllerStep.Other, topic is null ? Create(name, newId()) : Delete(topic)),
            1 or 2 or 3 => (ControllerStep.Reassignment, Reassign(topic!)),
            4 => (ControllerStep.Other, Elect(type: 0)),
            5 => (ControllerStep.UncleanElection, Elect(type: 1)),
            6 => (ControllerStep.Other, LeaderBalancing.Step),
            7 => (ControllerStep.Other, Grow(topic!)),
            8 => (ControllerStep.Other, Configure(name, "min.insync.replicas", $"{prng.Below(3) + 1}")),
            _ => (ControllerStep.Other, Configure(
                name, "unclean.leader.election.enable", prng.Chance(1, 4) ? "true" : "false")),
        };
    }

    private Func<MetadataDraft, bool> Create(string name, Uuid id)
    {
        var wish = new CreateTopicsRequestCreatableTopic
        {
            Name = name,
            NumPartitions = prng.Below(3) + 1,
            ReplicationFactor = (short)(prng.Below(4) + 1),
        };
        return draft => TopicCreation.Make(draft, wish, id).Error is null;
    }

    private static Func<MetadataDraft, bool> Grow(TopicImage topic)
    {
        var wish = new CreatePartitionsRequestTopic
        {
            Name = topic.Name,
            Count = int.Min(topic.Partitions.Count + 1, PartitionsMax),
            Assignments = null,
        };
        return draft => PartitionGrowth.Make(draft, new PartitionAllowance(), wish).Error is null;
    }

    private static Func<MetadataDraft, bool> Delete(TopicImage topic) => draft =>
    {
        draft.Add(new RemoveTopicRecord { TopicId = topic.Id });
        return true;
    };

    private Func<MetadataDraft, bool> Reassign(TopicImage topic)
    {
        var isCancelled = prng.Chance(1, 4);
        var targets = Enumerable.Range(1, brokers).Where(_ => prng.Chance(1, 2)).ToList();
        var first = targets.Count == 0 ? 0 : prng.Below(targets.Count);
        var request = new AlterPartitionReassignmentsRequest
        {
            Topics =
            [
                new AlterPartitionReassignmentsRequestReassignableTopic
                {
                    Name = topic.Name,
                    Partitions =
                    [
                        new AlterPartitionReassignmentsRequestReassignablePartition
                        {
                            PartitionIndex = prng.Below(topic.Partitions.Count),
                            Replicas = isCancelled ? null : [.. targets[first..], .. targets[..first]],
                        },
                    ],
                },
            ],
        };
        return draft => ReassignmentRequests.Respond(draft, request).Responses.Count > 0;
    }

    private static Func<MetadataDraft, bool> Elect(sbyte type) => draft => ElectionRequest.Respond(
        draft, new ElectLeadersRequest { ElectionType = type, TopicPartitions = null })
        .ReplicaElectionResults.Count > 0;

    private static Func<MetadataDraft, bool> Configure(string topic, string name, string value) => draft =>
        ConfigAlteration.Respond(draft, new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new IncrementalAlterConfigsRequestAlterConfigsResource
                {
                    ResourceType = (sbyte)ConfigResourceType.Topic,
                    ResourceName = topic,
                    Configs =
                    [
                        new IncrementalAlterConfigsRequestAlterableConfig { Name = name, Value = value },
                    ],
                },
            ],
        }).Responses.Count > 0;
}
