using System.Linq;
using Testbed.Node.Controller;
using Testbed.Node.Quorum;
using Testbed.Node.Replication;
using Testbed.Sim.Oracles;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Strict;

/// <summary>
/// Lists what explains each error that an orderly client or a node can get. Nothing explains the others.
/// </summary>
internal static class ErrorCauses
{
    private const ErrorCause Unrest = ErrorCause.Fault | ErrorCause.Change;

    /// <param name="call">The request.</param>
    /// <param name="error">An error in its response.</param>
    /// <param name="client">The sender; null for a node.</param>
    public static ErrorCause Of(ServedCall call, ErrorCode error, ClientPlan? client) =>
        call.Exchange.Policy.IsOfController ? OfControllers(call, error)
        : IsOfWorkload(call.Api, error, client) || IsOfShares(call.Api, error) ? ErrorCause.Protocol
        : error == ErrorCode.UnknownTopicId && CommitsToDeletedTopic(call) ? ErrorCause.Protocol
        : error == ErrorCode.UnsupportedVersion && LacksShares(call, client) ? ErrorCause.Protocol
        : error == ConditionalAppend.Lost && IsConditional(call) ? ErrorCause.Protocol
        : error == ErrorCode.InvalidFetchSessionEpoch && call.Server.Plan.IsHostile ? ErrorCause.EarlierFault
        : OfBrokers(error) | OfTiers(error);

    /// <summary>Whether the error tells of the cluster's state, whatever the request is.</summary>
    public static bool CannotBeProvoked(ErrorCode error) => error
        is ErrorCode.UnknownServerError or ErrorCode.KafkaStorageError
        or ErrorCode.CoordinatorLoadInProgress or ErrorCode.CoordinatorNotAvailable
        or ErrorCode.LeaderNotAvailable or ErrorCode.OffsetNotAvailable
        or ErrorCode.NotEnoughReplicasAfterAppend;

    private static bool LacksShares(ServedCall call, ClientPlan? client) =>
        client is SharePlan && !(call.Server.Running?.Metadata.Image.FeatureLevel(Features.ShareVersion) > 0);

    /// <summary>Whether nodes send this request to the active controller.</summary>
    public static bool IsDecided(ApiKey api) => api is ApiKey.BrokerRegistration or ApiKey.BrokerHeartbeat
        or ApiKey.ControllerRegistration or ApiKey.AlterPartition or ApiKey.AllocateProducerIds
        or ApiKey.AssignReplicasToDirs or ApiKey.UpdateRaftVoter or ApiKey.CreateTopics
        or ApiKey.DescribeQuorum;

    private static bool IsConditional(ServedCall call) =>
        call.Request is ProduceRequest { TopicData: [{ PartitionData: [{ ExpectedEnd: >= 0 }] }] };

    /// <summary>A member keeps the partitions of a deleted topic until its next rebalance.</summary>
    private static bool CommitsToDeletedTopic(ServedCall call) =>
        call.Request is OffsetCommitRequest commit
        && commit.Topics.Exists(topic => call.Server.Node.View?.Knows(topic.TopicId) == false);

    private static ErrorCause OfControllers(ServedCall call, ErrorCode error) => error switch
    {
        // The model of the controller judges its decisions, with or without an envelope.
        not ErrorCode.NotController when IsDecided(call.Api) => ErrorCause.Protocol,
        ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch
            or ErrorCode.NotController or ErrorCode.IneligibleReplica => ErrorCause.Fault,
        // A voter admits one process of another voter, which matters only after that voter's restart.
        _ when IdRefusals.IsRefusal(error) && HasRestarted(call) => ErrorCause.Fault,
        // A leader addresses a voter by its old directory until that voter is replaced.
        ErrorCode.InvalidVoterKey when call.Server.HasNewDisks => ErrorCause.Protocol,
        // A new controller asks each bootstrap server for the leader, also itself.
        ErrorCode.InvalidRequest when call.Sender == call.Node => ErrorCause.Fault,
        // A controller that joins by itself asks each second, and must first catch up with the leader.
        ErrorCode.RequestTimedOut when call.Api == ApiKey.AddRaftVoter && SenderLags(call) =>
            ErrorCause.Protocol,
        // An operator may have asked for the same change just before such a controller.
        ErrorCode.RequestTimedOut or ErrorCode.VoterNotFound or ErrorCode.DuplicateVoter when IsMade(call) =>
            ErrorCause.Protocol,

        // Snapshots may follow each other so closely that a fetch loses its records or its snapshot.
        ErrorCode.SnapshotNotFound or ErrorCode.KafkaStorageError => Unrest,
        _ => ErrorCause.None,
    };

    private static bool HasRestarted(ServedCall call) =>
        call.Server.Node.Shard!.World.Node(call.Sender).Incarnation > 1;

    /// <summary>Whether the sender has not yet fetched from the end of the leader's log.</summary>
    private static bool SenderLags(ServedCall call) => call.Server.Running?.Quorum is { } quorum
        && !quorum.Progress.Any(it => it.Replica.Node == call.Sender && it.FlushedEnd == quorum.LogEnd);

    /// <summary>Whether the leader's log already has the change for which a controller asks.</summary>
    private static bool IsMade(ServedCall call) => call.Server.Running?.Quorum?.Voters is { } voters
        && call.Api == (voters.Find(call.Sender) is null ? ApiKey.RemoveRaftVoter : ApiKey.AddRaftVoter);

    private static ErrorCause OfBrokers(ErrorCode error) => error switch
    {
        ErrorCode.NotLeaderOrFollower or ErrorCode.FencedLeaderEpoch or ErrorCode.UnknownLeaderEpoch
            or ErrorCode.LeaderNotAvailable or ErrorCode.ReplicaNotAvailable or ErrorCode.OffsetNotAvailable
            or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.NotCoordinator
            or ErrorCode.TransactionCoordinatorFenced or ErrorCode.CoordinatorNotAvailable
            or ErrorCode.NotEnoughReplicas or ErrorCode.NotEnoughReplicasAfterAppend
            or ErrorCode.RequestTimedOut or ErrorCode.CoordinatorLoadInProgress => Unrest,
        ErrorCode.InvalidReplicationFactor => ErrorCause.Fault,
        ErrorCode.KafkaStorageError => ErrorCause.DiskFault | ErrorCause.FullDisk,
        ErrorCode.CorruptMessage => ErrorCause.DiskFault,
        ErrorCode.OffsetOutOfRange => ErrorCause.Deletion | Unrest,

        // The response that refuses the preceding batch may still wait for another partition.
        ErrorCode.OutOfOrderSequenceNumber => ErrorCause.FailedProduce | ErrorCause.Limit | Unrest,

        // The fetch that a follower interrupts may arrive after the one that has closed its session.
        ErrorCode.FetchSessionIdNotFound => ErrorCause.EarlierFault | ErrorCause.Limit | ErrorCause.Change,
        ErrorCode.InvalidFetchSessionEpoch => ErrorCause.Fault,
        ErrorCode.ThrottlingQuotaExceeded or ErrorCode.MessageTooLarge => ErrorCause.Limit,
        _ => ErrorCause.None,
    };

    private static ErrorCause OfTiers(ErrorCode error) => error switch
    {
        ErrorCode.OffsetNotAvailable or ErrorCode.LeaderNotAvailable or ErrorCode.RequestTimedOut =>
            ErrorCause.StoreFault,
        ErrorCode.NotLeaderOrFollower => ErrorCause.Offloaded | ErrorCause.DeadStore,
        ErrorCode.KafkaStorageError => ErrorCause.Discarded | ErrorCause.DeadStore,
        _ => ErrorCause.None,
    };

    /// <summary>
    /// The errors that <see cref="ShareOracles"/> judges, and those of resets and deleted topics.
    /// </summary>
    private static bool IsOfShares(ApiKey api, ErrorCode error) => api switch
    {
        ApiKey.ShareGroupHeartbeat => error is ErrorCode.UnknownMemberId or ErrorCode.FencedMemberEpoch
            or ErrorCode.GroupIdNotFound or ErrorCode.GroupMaxSizeReached
            or ErrorCode.CoordinatorLoadInProgress,
        ApiKey.ShareFetch or ApiKey.ShareAcknowledge => error is ErrorCode.InvalidRecordState
            or ErrorCode.InvalidRequest or ErrorCode.ShareSessionLimitReached
            or ErrorCode.ShareSessionNotFound or ErrorCode.InvalidShareSessionEpoch
            or ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicId,
        ApiKey.AlterShareGroupOffsets or ApiKey.DeleteShareGroupOffsets or ApiKey.DeleteGroups =>
            error == ErrorCode.PolicyViolation,
        >= ApiKey.InitializeShareGroupState and <= ApiKey.ReadShareGroupStateSummary =>
            error is ErrorCode.InvalidRequest or ErrorCode.FencedStateEpoch,
        _ => false,
    };

    private static bool IsOfWorkload(ApiKey api, ErrorCode error, ClientPlan? client) => error switch
    {
        ErrorCode.TopicAlreadyExists or ErrorCode.InvalidPartitions or ErrorCode.NoReassignmentInProgress
            or ErrorCode.InvalidReplicaAssignment or ErrorCode.InvalidUpdateVersion => true,
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId =>
            api == ApiKey.Metadata || client is OperatorPlan or TopicLifePlan,
        ErrorCode.MemberIdRequired or ErrorCode.RebalanceInProgress or ErrorCode.UnknownMemberId
            or ErrorCode.IllegalGeneration or ErrorCode.StaleMemberEpoch or ErrorCode.FencedMemberEpoch
            or ErrorCode.GroupIdNotFound => client is GroupMemberPlan or TransformerPlan,
        ErrorCode.FencedInstanceId or ErrorCode.UnreleasedInstanceId =>
            client is GroupMemberPlan { Instance: not null },
        ErrorCode.UnstableOffsetCommit => client is TransformerPlan,
        ErrorCode.ConcurrentTransactions or ErrorCode.ProducerFenced or ErrorCode.InvalidProducerEpoch
            or ErrorCode.InvalidTxnState or ErrorCode.InvalidProducerIdMapping
            or ErrorCode.TransactionAbortable or ErrorCode.OperationNotAttempted =>
            client is null or TransactionalPlan,
        ErrorCode.UnknownLeaderEpoch or ErrorCode.FencedLeaderEpoch => client is TopicLifePlan,

        // Old versions get these errors in place of CONCURRENT_TRANSACTIONS.
        ErrorCode.NotEnoughReplicas => client is TransactionalPlan,
        ErrorCode.CoordinatorLoadInProgress => api == ApiKey.TxnOffsetCommit,
        ErrorCode.ResourceNotFound or ErrorCode.SecurityDisabled => client is AccessAdminPlan,
        _ => false,
    };
}
