using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Controller;

/// <summary>
/// Handles AlterPartition (KIP-497), with which a leader changes the ISR. The change is a compare-and-set on
/// the leader's broker epoch, the leader epoch and the partition epoch. ISR members must not be fenced or
/// shutting down, and must still have the broker epoch that the leader saw (KIP-841, KIP-903).
/// </summary>
public static class PartitionAlteration
{
    private const long AnyEpoch = -1;

    public static AlterPartitionResponse Answer(MetadataDraft draft, AlterPartitionRequest request)
    {
        if (!BrokerEpochs.IsCurrent(draft.Image, request.BrokerId, request.BrokerEpoch))
        {
            return new AlterPartitionResponse { ErrorCode = ErrorCode.StaleBrokerEpoch };
        }
        var response = new AlterPartitionResponse();
        foreach (var topic in request.Topics)
        {
            response.Topics.Add(new AlterPartitionResponseTopicData
            {
                TopicId = topic.TopicId,
                Partitions =
                [
                    .. topic.Partitions.Select(wish => Answer(draft, request.BrokerId, topic.TopicId, wish)),
                ],
            });
        }
        return response;
    }

    /// <summary>Validates an ISR change in the same order as Kafka. Returns None if it is allowed.</summary>
    public static ErrorCode Refusal(
        MetadataImage image, PartitionImage partition, int sender, AlterPartitionRequestPartitionData wish)
    {
        // The sender has newer metadata, so this node is probably no longer the active controller.
        if (wish.LeaderEpoch > partition.LeaderEpoch.Value || wish.PartitionEpoch > partition.PartitionEpoch)
        {
            return ErrorCode.NotController;
        }
        if (wish.LeaderEpoch < partition.LeaderEpoch.Value)
        {
            return ErrorCode.FencedLeaderEpoch;
        }
        if (sender != partition.Leader.Value)
        {
            return ErrorCode.InvalidRequest;
        }
        if (wish.PartitionEpoch < partition.PartitionEpoch)
        {
            return ErrorCode.InvalidUpdateVersion;
        }
        return IsMeaningful(partition, wish) switch
        {
            false => ErrorCode.InvalidRequest,
            true => Members(wish).All(member => IsEligible(image, partition, member))
                ? ErrorCode.None
                : ErrorCode.IneligibleReplica,
        };
    }

    private static AlterPartitionResponsePartitionData Answer(
        MetadataDraft draft, int sender, Uuid topicId, AlterPartitionRequestPartitionData wish)
    {
        if (draft.Image.Topic(topicId) is not { } topic)
        {
            return Refused(wish, ErrorCode.UnknownTopicId);
        }
        if (!topic.Has(wish.PartitionIndex))
        {
            return Refused(wish, ErrorCode.UnknownTopicOrPartition);
        }
        var partition = topic.Partitions[wish.PartitionIndex];
        var refusal = Refusal(draft.Image, partition, sender, wish);
        if (refusal == ErrorCode.IneligibleReplica)
        {
            // After this error the leader commits without waiting for that replica. Bump the partition epoch,
            // so that a delayed duplicate of the request fails even if the replica becomes eligible.
            draft.Add(PartitionRecords.Renewal(topic.Id, partition));
        }
        if (refusal != ErrorCode.None)
        {
            return Refused(wish, refusal);
        }
        var wanted = partition with
        {
            Isr = [.. Members(wish).Select(static member => member.BrokerId)],
            IsRecovering = wish.LeaderRecoveryState > 0,
        };
        var rules = PartitionChanges.Rules(draft, topic, partition);

        // This request proves that the sender is alive.
        rules = rules with { Unheard = [.. rules.Unheard.Where(id => id != sender)] };
        var after = PartitionChanges.Make(draft, topic, wanted, rules);
        // The ISR change may have completed a reassignment that removes the leader.
        return after.Leader.Value == sender
            ? Altered(after)
            : Refused(wish, ErrorCode.NewLeaderElected);
    }

    /// <summary>
    /// Checks that the ISR consists of distinct assigned replicas and includes the leader. A recovering
    /// leader must be the only member, and only an election can start a recovery (KIP-704).
    /// </summary>
    private static bool IsMeaningful(PartitionImage partition, AlterPartitionRequestPartitionData wish)
    {
        var isr = Members(wish).Select(static member => member.BrokerId).ToList();
        var isRecovering = wish.LeaderRecoveryState > 0;
        return isr.Distinct().Count() == isr.Count
            && isr.All(partition.Replicas.Contains)
            && isr.Contains(partition.Leader.Value)
            && !(isRecovering && isr.Count > 1)
            && !(isRecovering && !partition.IsRecovering);
    }

    private static bool IsEligible(
        MetadataImage image, PartitionImage partition, AlterPartitionRequestBrokerState member) =>
        image.Broker(new NodeId(member.BrokerId)) is { IsActive: true } broker
        && broker.HasOnline(partition.DirectoryOf(member.BrokerId))
        && (member.BrokerEpoch == AnyEpoch || member.BrokerEpoch == broker.Epoch);

    /// <summary>Returns the proposed ISR. Request version 2 has no broker epochs.</summary>
    private static IEnumerable<AlterPartitionRequestBrokerState> Members(
        AlterPartitionRequestPartitionData wish) =>
        wish.NewIsrWithEpochs.Count > 0
            ? wish.NewIsrWithEpochs
            : wish.NewIsr.Select(static id => new AlterPartitionRequestBrokerState { BrokerId = id });

    private static AlterPartitionResponsePartitionData Altered(PartitionImage partition) => new()
    {
        PartitionIndex = partition.Index,
        LeaderId = partition.Leader.Value,
        LeaderEpoch = partition.LeaderEpoch.Value,
        Isr = [.. partition.Isr],
        LeaderRecoveryState = (sbyte)(partition.IsRecovering ? 1 : 0),
        PartitionEpoch = partition.PartitionEpoch,
    };

    private static AlterPartitionResponsePartitionData Refused(
        AlterPartitionRequestPartitionData wish, ErrorCode error) =>
        new() { PartitionIndex = wish.PartitionIndex, ErrorCode = error };
}
