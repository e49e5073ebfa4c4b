using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles ElectLeaders (KIP-183, KIP-460) for preferred and unclean elections. If an unclean election names
/// the partition explicitly, it may even elect a replica that has lost its whole log. A tagged field
/// of the request accepts the losses of earlier elections.
/// </summary>
internal static class ElectionRequest
{
    private const sbyte Preferred = 0;
    private const sbyte Unclean = 1;

    public static ElectLeadersResponse Respond(MetadataDraft draft, ElectLeadersRequest request)
    {
        if (request.ElectionType is not (Preferred or Unclean))
        {
            return Refused(request);
        }
        var isUnclean = request.ElectionType == Unclean;
        var response = new ElectLeadersResponse { HasAcceptedLosses = request.AcceptedLosses.Count > 0 };
        request.AcceptedLosses.ForEach(it => Accept(draft, it));
        if (request.TopicPartitions is null)
        {
            foreach (var topic in draft.Image.Topics)
            {
                var all = topic.Partitions.Select(static partition => partition.Index);
                var elected = Elect(draft, topic.Name, all, isUnclean, isNamed: false);
                // For a request about all partitions, Kafka omits those that needed no election.
                elected.PartitionResult.RemoveAll(static row => row.ErrorCode == ErrorCode.ElectionNotNeeded);
                response.ReplicaElectionResults.Add(elected);
            }
            return response;
        }
        foreach (var entry in request.TopicPartitions)
        {
            response.ReplicaElectionResults.Add(
                Elect(draft, entry.Topic, entry.Partitions, isUnclean, isNamed: true));
        }
        return response;
    }

    /// <summary>
    /// Ends the report of a loss. This controller may not know it, if an earlier release has written its
    /// snapshot, so the record is written in any case.
    /// </summary>
    private static void Accept(MetadataDraft draft, ElectLeadersRequestAcceptedLoss loss)
    {
        if (draft.Image.Topic(loss.Topic) is { } topic && topic.Has(loss.PartitionIndex))
        {
            draft.Add(PartitionRecords.Acceptance(topic.Id, topic.Partitions[loss.PartitionIndex]));
        }
    }

    /// <summary>
    /// Rejects an unknown election type. As in Kafka, each partition gets the error, and an empty topic list
    /// gets no top-level error.
    /// </summary>
    private static ElectLeadersResponse Refused(ElectLeadersRequest request) => new()
    {
        ErrorCode = request.TopicPartitions is [] ? ErrorCode.None : ErrorCode.InvalidRequest,
        ReplicaElectionResults = request.TopicPartitions?.ConvertAll(topic =>
            new ElectLeadersResponseReplicaElectionResult
            {
                Topic = topic.Topic,
                PartitionResult = topic.Partitions.ConvertAll(partition =>
                    new ElectLeadersResponsePartitionResult
                    {
                        PartitionId = partition,
                        ErrorCode = ErrorCode.InvalidRequest,
                        ErrorMessage = $"election type {request.ElectionType} is neither preferred "
                            + $"({Preferred}) nor unclean ({Unclean})",
                    }),
            }) ?? [],
    };

    private static ElectLeadersResponseReplicaElectionResult Elect(
        MetadataDraft draft, string topic, IEnumerable<int> partitions, bool isUnclean, bool isNamed) => new()
    {
        Topic = topic,
        PartitionResult =
        [
            .. partitions.Select(index =>
            {
                var error = Elect(draft, topic, index, isUnclean, isNamed);
                return new ElectLeadersResponsePartitionResult
                {
                    PartitionId = index,
                    ErrorCode = error?.Code ?? ErrorCode.None,
                    ErrorMessage = error?.Message,
                };
            }),
        ],
    };

    private static AdminError? Elect(
        MetadataDraft draft, string name, int index, bool isUnclean, bool isNamed)
    {
        if (draft.Image.Topic(name) is not { } topic || !topic.Has(index))
        {
            return new AdminError(
                ErrorCode.UnknownTopicOrPartition, $"there is no partition {name}-{index}");
        }
        var partition = topic.Partitions[index];
        var isNeeded = isUnclean
            ? partition.Leader == NodeId.None
            : partition.Leader.Value != partition.Replicas[0];
        if (!isNeeded)
        {
            return new AdminError(
                ErrorCode.ElectionNotNeeded, $"{name}-{index} is led by {partition.Leader} already");
        }
        var rules = PartitionChanges.Rules(draft, topic, partition) with
        {
            Election = isUnclean ? ElectionKind.Unclean : ElectionKind.Preferred,
            IsUrgent = true,
        };
        if (!isUnclean && rules.Full.Contains(partition.Replicas[0])
            && FullLeaders.HasTighterPreferred(draft, partition))
        {
            return new AdminError(
                ErrorCode.PreferredLeaderNotAvailable,
                $"the disk of {name}-{index} on broker {partition.Replicas[0]} is full; free some space");
        }
        if (!isUnclean && partition.Leader != NodeId.None
            && UnfitLeaders.Problem(draft, topic.Id, partition, partition.Replicas[0]) is { } unfit)
        {
            return new AdminError(
                ErrorCode.PreferredLeaderNotAvailable, $"broker {partition.Replicas[0]} {unfit}");
        }
        var after = PartitionChanges.Make(draft, topic, partition, rules);
        if (isUnclean && isNamed && after.Leader == NodeId.None)
        {
            after = LostReplicas.Recreate(draft, topic, after, rules);
        }
        if (after.Leader != partition.Leader)
        {
            return null;
        }
        return isUnclean
            ? new AdminError(ErrorCode.EligibleLeadersNotAvailable, $"no replica of {name}-{index} is alive")
            : new AdminError(
                ErrorCode.PreferredLeaderNotAvailable,
                $"broker {partition.Replicas[0]} is not in sync with {name}-{index}");
    }
}
