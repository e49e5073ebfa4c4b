using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Client;
using Testbed.Foundation;
using EngineAdmin = Testbed.Client.Admin;
using PartitionMetadata = Confluent.Kafka.PartitionMetadata;
using TopicMetadata = Confluent.Kafka.TopicMetadata;
using TopicPartition = Confluent.Kafka.TopicPartition;

namespace Testbed.Testing.Simulation;

/// <summary>The admin interface of Confluent.Kafka, on the simulated network.</summary>
internal sealed class SimulatedAdmin(ClientLink link) : IAdminClient
{
    private readonly AdminCalls _calls = new(link);

    public Handle Handle => ClientLink.Handle;

    public string Name => link.Name;

    private EngineAdmin Admin => _calls.Admin;

    private ScenarioRun Run => link.Host.Run;

    public Metadata GetMetadata(TimeSpan timeout) => Describe(() => Admin.ListTopics(Timeouts.Ms(timeout)));

    public Metadata GetMetadata(string topic, TimeSpan timeout) =>
        Describe(() => Admin.DescribeTopics([topic], Timeouts.Ms(timeout)));

    public Task CreateTopicsAsync(IEnumerable<TopicSpecification> topics, CreateTopicsOptions? options = null)
    {
        var wanted = topics.Select(
            static topic => new NewTopic(topic.Name, topic.NumPartitions, topic.ReplicationFactor)
        {
            Configs = [.. topic.Configs ?? []],
            Assignment = [.. new SortedDictionary<int, List<int>>(topic.ReplicasAssignments ?? []).Values],
        });
        return _calls.ForEach(
            wanted,
            options?.RequestTimeout,
            (topic, ms) => Admin.CreateTopics([topic], ms, options?.ValidateOnly ?? false),
            static (topic, result) => new CreateTopicReport { Topic = topic.Name, Error = ErrorOf(result) },
            static reports =>
                reports.Exists(static one => one.Error.IsError) ? new CreateTopicsException(reports) : null);
    }

    public Task DeleteTopicsAsync(IEnumerable<string> topics, DeleteTopicsOptions? options = null)
    {
        Run.OnDeletingTopic();
        return _calls.ForEach(
            topics,
            options?.RequestTimeout,
            (topic, ms) => Admin.DeleteTopics([topic], ms),
            static (topic, result) => new DeleteTopicReport { Topic = topic, Error = ErrorOf(result) },
            static reports =>
                reports.Exists(static one => one.Error.IsError) ? new DeleteTopicsException(reports) : null);
    }

    public Task CreatePartitionsAsync(
        IEnumerable<PartitionsSpecification> partitionsSpecifications,
        CreatePartitionsOptions? options = null) =>
        options is { ValidateOnly: true } ? throw Unsupported("ValidateOnly for partitions") : _calls.ForEach(
            partitionsSpecifications,
            options?.RequestTimeout,
            (one, ms) => Admin.CreatePartitions(one.Topic, one.IncreaseTo, ms, one.ReplicaAssignments),
            static (one, result) => new CreatePartitionsReport { Topic = one.Topic, Error = ErrorOf(result) },
            static reports => reports.Exists(static one => one.Error.IsError)
                ? new CreatePartitionsException(reports)
                : null);

    public async Task<List<DeleteRecordsResult>> DeleteRecordsAsync(
        IEnumerable<TopicPartitionOffset> topicPartitionOffsets, DeleteRecordsOptions? options = null) =>
        (await _calls.ForEach(
            topicPartitionOffsets,
            options?.RequestTimeout,
            (one, ms) => Admin.DeleteRecords(one.TopicPartition.ToEngine(), one.Offset.Value, ms),
            static (one, result) => new DeleteRecordsReport
            {
                Topic = one.Topic,
                Partition = one.Partition,
                Offset = result.Begin.Value,
                Error = result.Error.ToConfluent(),
            },
            static reports =>
                reports.Exists(static one => one.Error.IsError) ? new DeleteRecordsException(reports) : null))
        .ConvertAll(
            static one => new DeleteRecordsResult
            {
                Topic = one.Topic, Partition = one.Partition, Offset = one.Offset,
            });

    public Task<List<DescribeConfigsResult>> DescribeConfigsAsync(
        IEnumerable<ConfigResource> resources, DescribeConfigsOptions? options = null) =>
        new ConfigCalls(_calls).Describe(resources, options?.RequestTimeout);

    public Task<List<IncrementalAlterConfigsResult>> IncrementalAlterConfigsAsync(
        Dictionary<ConfigResource, List<ConfigEntry>> configs,
        IncrementalAlterConfigsOptions? options = null) =>
        options is { ValidateOnly: true }
            ? throw Unsupported("ValidateOnly for configs")
            : new ConfigCalls(_calls).Alter(configs, options?.RequestTimeout);

    public Task<ListConsumerGroupsResult> ListConsumerGroupsAsync(
        ListConsumerGroupsOptions? options = null) =>
        new GroupCalls(_calls).List(options);

    public Task<DescribeConsumerGroupsResult> DescribeConsumerGroupsAsync(
        IEnumerable<string> groups, DescribeConsumerGroupsOptions? options = null) =>
        new GroupCalls(_calls).Describe(groups, options?.RequestTimeout);

    public Task DeleteGroupsAsync(IList<string> groups, DeleteGroupsOptions? options = null)
    {
        Run.OnDeletingOffsets();
        return _calls.ForEach(
            groups,
            options?.RequestTimeout,
            Admin.DeleteGroup,
            static (group, result) =>
                new DeleteGroupReport { Group = group, Error = result.Error.ToConfluent() },
            static all =>
                all.Exists(static one => one.Error.IsError) ? new DeleteGroupsException(all) : null);
    }

    public Task<List<ListConsumerGroupOffsetsResult>> ListConsumerGroupOffsetsAsync(
        IEnumerable<ConsumerGroupTopicPartitions> groupPartitions,
        ListConsumerGroupOffsetsOptions? options = null) =>
        new GroupCalls(_calls).ListOffsets(groupPartitions, options?.RequestTimeout);

    public Task<List<AlterConsumerGroupOffsetsResult>> AlterConsumerGroupOffsetsAsync(
        IEnumerable<ConsumerGroupTopicPartitionOffsets> groupPartitions,
        AlterConsumerGroupOffsetsOptions? options = null) =>
        new GroupCalls(_calls).AlterOffsets(groupPartitions, options?.RequestTimeout);

    public Task<DeleteConsumerGroupOffsetsResult> DeleteConsumerGroupOffsetsAsync(
        string group,
        IEnumerable<TopicPartition> partitions,
        DeleteConsumerGroupOffsetsOptions? options = null)
    {
        Run.OnDeletingOffsets();
        return new GroupCalls(_calls).DeleteOffsets(group, [.. partitions], options?.RequestTimeout);
    }

    public List<GroupInfo> ListGroups(TimeSpan timeout) =>
        throw Unsupported("ListGroups; use ListConsumerGroupsAsync");

    public GroupInfo ListGroup(string group, TimeSpan timeout) =>
        throw Unsupported("ListGroup; use DescribeConsumerGroupsAsync");

    public Task AlterConfigsAsync(
        Dictionary<ConfigResource, List<ConfigEntry>> configs, AlterConfigsOptions? options = null) =>
        throw Unsupported("AlterConfigsAsync; use IncrementalAlterConfigsAsync");

    public Task CreateAclsAsync(IEnumerable<AclBinding> aclBindings, CreateAclsOptions? options = null) =>
        throw Unsupported("ACLs");

    public Task<DescribeAclsResult> DescribeAclsAsync(
        AclBindingFilter aclBindingFilter, DescribeAclsOptions? options = null) =>
        throw Unsupported("ACLs");

    public Task<List<DeleteAclsResult>> DeleteAclsAsync(
        IEnumerable<AclBindingFilter> aclBindingFilters,
        DeleteAclsOptions? options = null) => throw Unsupported("ACLs");

    public Task<DescribeUserScramCredentialsResult> DescribeUserScramCredentialsAsync(
        IEnumerable<string> users,
        DescribeUserScramCredentialsOptions? options = null) => throw Unsupported("users");

    public Task AlterUserScramCredentialsAsync(
        IEnumerable<UserScramCredentialAlteration> alterations,
        AlterUserScramCredentialsOptions? options = null) =>
        throw Unsupported("users");

    public void Dispose() => link.TryDispose();

    public int AddBrokers(string brokers) => 0;

    public void SetSaslCredentials(string username, string password)
    {
    }

    internal static NotSupportedException Unsupported(string what) =>
        new($"The simulated admin client does not support {what}.");

    private static Error ErrorOf(AdminResult<IReadOnlyList<TopicOutcome>> result)
    {
        var outcome = AdminCalls.ValueOf(result)[0];
        return outcome.Error.ToConfluent(outcome.Message);
    }

    private Metadata Describe(Func<EngineTask<AdminResult<IReadOnlyList<Client.TopicDescription>>>> call)
    {
        link.Enter();
        var topics = AdminCalls.ValueOf(link.Process.Call(call)).Select(static topic => new TopicMetadata(
            topic.Name,
            [
                .. topic.Partitions.Select(static one => new PartitionMetadata(
                    one.Index, one.Leader.Value, [.. one.Replicas], [.. one.Isr], one.Error.ToConfluent())),
            ],
            topic.Error.ToConfluent()));
        var brokers =
            AdminCalls.ValueOf(link.Process.Call(() => Admin.DescribeCluster(_calls.DefaultMs))).Brokers
            .Select(static one => new BrokerMetadata(one.Id.Value, one.Address.Host, one.Address.Port))
            .ToList();
        return new Metadata(
            brokers, [.. topics], brokers[0].BrokerId, $"{brokers[0].Host}:{brokers[0].Port}");
    }
}

/// <summary>Builds a simulated admin client.</summary>
internal sealed class SimulatedAdminBuilder(
    ServiceHost host, IEnumerable<KeyValuePair<string, string>> config)
    : AdminClientBuilder(config)
{
    public override IAdminClient Build()
    {
        host.Process.Enter();
        return new SimulatedAdmin(
            new ClientLink(host, new RdKafkaSettings(Config), "producer", createsTopics: true));
    }
}
