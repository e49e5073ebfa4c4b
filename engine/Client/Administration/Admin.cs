using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// The admin client: manages topics, settings, quotas, groups and transactions, and describes the cluster.
/// Read requests are retried on other brokers until one responds. A change is not sent again after its
/// response is lost, so its outcome is then unknown. The exceptions are fencing and changes to a group's
/// offsets, which are retried. Timeouts are in milliseconds.
/// </summary>
public sealed class Admin(ClusterClient cluster)
{
    private const short CreateVersionMin = 4;        // first to accept -1 for cluster defaults
    private const short DeleteVersionMax = 5;        // last version with the TopicNames field
    private readonly TopicChanges _changes = new(cluster);
    private readonly TopicDescriber _describer = new(cluster);
    private readonly OffsetFinder _offsets = new(cluster);
    private readonly ConfigAdmin _configs = new(cluster);
    private readonly QuotaAdmin _quotas = new(cluster);
    private readonly ClusterDescriber _cluster = new(cluster);
    private readonly GroupAdmin _groups = new(cluster);
    private readonly GroupDescriber _describedGroups = new(cluster);
    private readonly TransactionAdmin _transactions = new(cluster);
    private readonly ProducerStateAdmin _producers = new(cluster);

    public AclAdmin Acls { get; } = new(cluster);

    public UserAdmin Users { get; } = new(cluster);

    public TokenAdmin Tokens { get; } = new(cluster);

    public PartitionAdmin Partitions { get; } = new(cluster);

    public LogDirectoryAdmin LogDirectories { get; } = new(cluster);

    public ShareGroupAdmin ShareGroups { get; } = new(cluster);

    public FeatureAdmin Features { get; } = new(cluster);

    /// <summary>The voters of the metadata quorum.</summary>
    public QuorumVoterAdmin Voters { get; } = new(cluster);

    /// <summary>
    /// Creates topics. Topics rejected by the controller mutation quota are retried until the timeout.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<TopicOutcome>>> CreateTopics(
        IReadOnlyList<NewTopic> topics, long timeoutMs, bool validateOnly = false) =>
        _changes.Make<CreateTopicsResponse>(
            [.. topics.Select(static topic => topic.Name)],
            (names, leftMs) => new CreateTopicsRequest
            {
                TimeoutMs = BrokerTimeoutMs(leftMs),
                ValidateOnly = validateOnly,
                Topics = [.. topics.Where(topic => names.Contains(topic.Name)).Select(Write)],
            },
            static response => response.Topics.ConvertAll(
                static it => new TopicOutcome(it.Name, it.ErrorCode, it.ErrorMessage)),
            new RequestOptions(timeoutMs, CreateVersionMin));

    /// <summary>Deletes topics. Retries throttled deletions as <see cref="CreateTopics"/> does.</summary>
    public EngineTask<AdminResult<IReadOnlyList<TopicOutcome>>> DeleteTopics(
        IReadOnlyList<string> names, long timeoutMs) =>
        _changes.Make<DeleteTopicsResponse>(
            names,
            static (names, leftMs) =>
                new DeleteTopicsRequest { TimeoutMs = BrokerTimeoutMs(leftMs), TopicNames = [.. names] },
            static response => response.Responses.ConvertAll(
                static it => new TopicOutcome(it.Name!, it.ErrorCode, it.ErrorMessage)),
            new RequestOptions(timeoutMs, VersionMax: DeleteVersionMax));

    /// <summary>
    /// Deletes a topic by id (KIP-516), so that a delayed request cannot delete a newer topic of the same
    /// name. Requires Kafka 2.8 or later.
    /// </summary>
    public async EngineTask<AdminResult<TopicOutcome>> DeleteTopic(Uuid id, long timeoutMs)
    {
        var result = await _changes.Make<DeleteTopicsResponse>(
            [id.ToString()],
            (_, leftMs) => new DeleteTopicsRequest
            {
                TimeoutMs = BrokerTimeoutMs(leftMs),
                Topics = [new DeleteTopicsRequestDeleteTopicState { Name = null, TopicId = id }],
            },
            response => response.Responses.ConvertAll(
                it => new TopicOutcome(it.Name ?? id.ToString(), it.ErrorCode, it.ErrorMessage)),
            new RequestOptions(timeoutMs, VersionMin: DeleteVersionMax + 1));
        return result.With(static outcomes => outcomes[0]);
    }

    /// <summary>
    /// Grows the topic to a total of <paramref name="partitionCount"/> partitions. The assignment lists the
    /// brokers of each new partition, preferred leader first. If it is null, the cluster chooses.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<TopicOutcome>>> CreatePartitions(
        string topic,
        int partitionCount,
        long timeoutMs,
        IReadOnlyList<IReadOnlyList<int>>? assignment = null)
    {
        var rows = assignment?.Select(
            static brokers => new CreatePartitionsRequestAssignment { BrokerIds = [.. brokers] });
        var grown = new CreatePartitionsRequestTopic
        {
            Name = topic,
            Count = partitionCount,
            Assignments = rows?.ToList(),
        };
        return _changes.Make<CreatePartitionsResponse>(
            [topic],
            (_, leftMs) =>
                new CreatePartitionsRequest { TimeoutMs = BrokerTimeoutMs(leftMs), Topics = [grown] },
            static response => response.Results.ConvertAll(
                static it => new TopicOutcome(it.Name, it.ErrorCode, it.ErrorMessage)),
            new RequestOptions(timeoutMs));
    }

    /// <summary>Lists all topics, sorted by name (ordinal).</summary>
    public EngineTask<AdminResult<IReadOnlyList<TopicDescription>>> ListTopics(long timeoutMs) =>
        _describer.List(timeoutMs);

    /// <summary>Describes the topics, sorted by name (ordinal). A missing topic has an error code.</summary>
    public EngineTask<AdminResult<IReadOnlyList<TopicDescription>>> DescribeTopics(
        IReadOnlyList<string> names, long timeoutMs) => _describer.Describe(names, timeoutMs);

    /// <summary>
    /// Describes the settings of the named resources, in the order of the names. A missing topic has an error
    /// code. An unknown group or client metrics resource has the default settings.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<ConfigDescription>>> DescribeConfigs(
        ConfigResourceKind kind, IReadOnlyList<string> names, long timeoutMs) =>
        _configs.Describe(kind, names, timeoutMs);

    /// <summary>Changes settings of one resource atomically: all changes are applied, or none.</summary>
    public EngineTask<AdminResult<ConfigOutcome>> AlterConfigs(
        ConfigResourceKind kind, string name, IReadOnlyList<AlterConfigOp> changes, long timeoutMs) =>
        _configs.Alter(kind, name, changes, timeoutMs);

    /// <summary>
    /// Lists the names of the resources of one kind (ListConfigResources), in ordinal order.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<string>>> ListConfigResources(
        ConfigResourceKind kind, long timeoutMs) => _configs.ListResources(kind, timeoutMs);

    /// <summary>
    /// Describes the quotas of the entities that match all given components (user, client-id or ip) and have
    /// no other component.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<EntityQuotas>>> DescribeQuotas(
        IReadOnlyList<QuotaPart> entity, long timeoutMs) => _quotas.Describe(entity, timeoutMs);

    /// <summary>
    /// Atomically changes the quotas of a user, a client id, a pair of both, or an IP address.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<QuotaPart>>> AlterQuotas(
        IReadOnlyList<QuotaPart> entity, IReadOnlyList<QuotaChange> changes, long timeoutMs) =>
        _quotas.Alter(entity, changes, timeoutMs);

    /// <summary>
    /// Returns copies of the given descriptions that also list the replicas being added or removed by ongoing
    /// reassignments. Starts no reassignment.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<TopicDescription>>> AddReassignments(
        IReadOnlyList<TopicDescription> topics, long timeoutMs) =>
        _cluster.AddReassignments(topics, timeoutMs);

    /// <summary>Lists all groups, sorted by group id (ordinal).</summary>
    public EngineTask<AdminResult<IReadOnlyList<GroupListing>>> ListGroups(long timeoutMs) =>
        _groups.List(timeoutMs);

    /// <summary>Describes a group. Fails with GROUP_ID_NOT_FOUND if it does not exist.</summary>
    public EngineTask<AdminResult<GroupDescription>> DescribeGroup(string groupId, long timeoutMs) =>
        _describedGroups.Describe(groupId, timeoutMs);

    /// <summary>Deletes an empty group and its committed offsets.</summary>
    public EngineTask<GroupOutcome> DeleteGroup(string groupId, long timeoutMs) =>
        _groups.Delete(groupId, timeoutMs);

    /// <summary>
    /// Returns the group's committed offsets for the given partitions, or for all if null. Does not wait for
    /// the offsets of open transactions.
    /// </summary>
    public EngineTask<CommittedOffsets> ListGroupOffsets(
        string groupId, long timeoutMs, IReadOnlyList<TopicPartition>? partitions = null) =>
        _groups.Offsets(groupId, partitions, timeoutMs);

    /// <summary>
    /// Commits offsets for an empty group, and creates the group if it does not exist. Fails with
    /// UNKNOWN_MEMBER_ID if the group has members.
    /// </summary>
    public EngineTask<CommitResult> AlterGroupOffsets(
        string groupId, SortedDictionary<TopicPartition, OffsetAndMetadata> offsets, long timeoutMs) =>
        _groups.AlterOffsets(groupId, offsets, timeoutMs);

    /// <summary>
    /// Deletes the group's committed offsets for these partitions, except for topics that a member subscribes
    /// to.
    /// </summary>
    public EngineTask<CommitResult> DeleteGroupOffsets(
        string groupId, IReadOnlyList<TopicPartition> partitions, long timeoutMs) =>
        _groups.DeleteOffsets(groupId, partitions, timeoutMs);

    /// <summary>Lists the transactional ids that match the filter, sorted by id (ordinal).</summary>
    public EngineTask<AdminResult<IReadOnlyList<TransactionListing>>> ListTransactions(
        TransactionListFilter filter, long timeoutMs) => _transactions.List(filter, timeoutMs);

    /// <summary>Describes a transactional id, or fails with TRANSACTIONAL_ID_NOT_FOUND.</summary>
    public EngineTask<AdminResult<TransactionDescription>> DescribeTransaction(
        string transactionalId, long timeoutMs) => _transactions.Describe(transactionalId, timeoutMs);

    /// <summary>
    /// Fences the producers of a transactional id, and aborts its open transaction. Creates the id if it is
    /// unknown.
    /// </summary>
    public EngineTask<AdminResult<FencingOutcome>> FenceProducers(string transactionalId, long timeoutMs) =>
        _transactions.Fence(transactionalId, timeoutMs);

    /// <summary>Describes the producers that the partition's leader knows, sorted by producer id.</summary>
    public EngineTask<AdminResult<IReadOnlyList<ActiveProducer>>> DescribeProducers(
        TopicPartition partition, long timeoutMs) => _producers.Describe(partition, timeoutMs);

    /// <summary>
    /// Describes the producers that one broker's replicas know, in the order of the partitions. Fails with
    /// BROKER_NOT_AVAILABLE if the cluster does not list the broker.
    /// </summary>
    public EngineTask<AdminResult<IReadOnlyList<PartitionProducers>>> DescribeProducers(
        NodeId broker, IReadOnlyList<TopicPartition> partitions, long timeoutMs) =>
        _producers.Describe(broker, partitions, timeoutMs);

    /// <summary>
    /// Aborts a hanging transaction in one partition, without the coordinator. Uses the partition, identity
    /// and coordinator epoch of <paramref name="producer"/>. If the coordinator still knows the transaction,
    /// use <see cref="FenceProducers"/> instead; otherwise the other partitions may commit.
    /// </summary>
    public EngineTask<AdminResult<ActiveProducer>> AbortTransaction(
        ActiveProducer producer, long timeoutMs) => _producers.Abort(producer, timeoutMs);

    /// <summary>
    /// Returns the cluster id and the brokers. <paramref name="withFenced"/> includes fenced brokers and
    /// requires Kafka 4.0 or later.
    /// </summary>
    public EngineTask<AdminResult<ClusterDescription>> DescribeCluster(
        long timeoutMs, bool withFenced = false) => _cluster.Describe(timeoutMs, withFenced);

    /// <summary>Removes a broker's registration. Its replicas stay assigned to it.</summary>
    public async EngineTask<AdminResult<string>> UnregisterBroker(NodeId broker, long timeoutMs)
    {
        var outcome = await cluster.SendToController<UnregisterBrokerResponse>(
            new UnregisterBrokerRequest { BrokerId = broker.Value }, new RequestOptions(timeoutMs));
        return outcome.TryResponse(out var response)
            ? AdminResult<string>.Of([(response.ErrorCode, response.ErrorMessage)], $"{broker}")
            : AdminResult<string>.NoResponse(outcome);
    }

    /// <summary>Returns the leader of the metadata quorum and the progress of its replicas.</summary>
    public EngineTask<AdminResult<QuorumDescription>> DescribeQuorum(long timeoutMs) =>
        _cluster.DescribeQuorum(timeoutMs);

    /// <summary>
    /// Deletes the records of a partition below an offset. <see cref="OffsetFinder.Latest"/> means the high
    /// watermark.
    /// </summary>
    public async EngineTask<DeletedRecords> DeleteRecords(
        TopicPartition partition, long beforeOffset, long timeoutMs)
    {
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var leader = await cluster.FindLeader(partition, deadline, mayCreate: false);
        var leftMs = deadline.MsSince(cluster.Shard.Now);
        if (!leader.IsFound || leftMs <= 0)
        {
            return new DeletedRecords(
                partition, leader.IsFound ? ErrorCode.RequestTimedOut : leader.Error, Offset.None);
        }
        var topic = new DeleteRecordsRequestTopic { Name = partition.Topic };
        topic.Partitions.Add(new DeleteRecordsRequestPartition
        {
            PartitionIndex = partition.Partition,
            Offset = beforeOffset,
        });
        var request = new DeleteRecordsRequest { TimeoutMs = BrokerTimeoutMs(leftMs), Topics = [topic] };
        var node = leader.Leader.Node;
        var outcome = await cluster.Send<DeleteRecordsResponse>(node, request, new RequestOptions(leftMs));
        if (!outcome.TryResponse(out var response))
        {
            return new DeletedRecords(partition, outcome.Error, Offset.None);
        }
        var reply = response.Topics.Find(other => other.Name == partition.Topic)
            ?.Partitions.Find(other => other.PartitionIndex == partition.Partition);
        return reply is null
            ? new DeletedRecords(partition, ErrorCode.UnknownServerError, Offset.None)
            : new DeletedRecords(partition, reply.ErrorCode, new Offset(reply.LowWatermark));
    }

    /// <summary>Looks up an offset by timestamp; see <see cref="OffsetFinder.Find"/>.</summary>
    public EngineTask<OffsetLookupResult> ListOffset(
        TopicPartition partition, long timestampMs, IsolationLevel isolation, long timeoutMs) =>
        _offsets.Find(partition, timestampMs, isolation, cluster.Shard.Now.PlusMs(timeoutMs));

    /// <summary>
    /// Returns the timeout to put in a request. It is 10% below the client's timeout, so that the broker's
    /// response arrives in time.
    /// </summary>
    internal static int BrokerTimeoutMs(long timeoutMs) => (int)(timeoutMs - timeoutMs / 10);

    private static CreateTopicsRequestCreatableTopic Write(NewTopic topic)
    {
        var written = new CreateTopicsRequestCreatableTopic
        {
            Name = topic.Name,
            NumPartitions = topic.PartitionCount,
            ReplicationFactor = topic.ReplicationFactor,
        };
        foreach (var (name, value) in topic.Configs)
        {
            written.Configs.Add(new CreateTopicsRequestCreatableTopicConfig { Name = name, Value = value });
        }
        for (var index = 0; index < topic.Assignment.Count; index++)
        {
            written.Assignments.Add(new CreateTopicsRequestCreatableReplicaAssignment
            {
                PartitionIndex = index,
                BrokerIds = [.. topic.Assignment[index]],
            });
        }
        return written;
    }
}

/// <summary>The result of DeleteRecords: the partition's new log start offset, or an error.</summary>
public sealed record DeletedRecords(TopicPartition Partition, ErrorCode Error, Offset Begin);
