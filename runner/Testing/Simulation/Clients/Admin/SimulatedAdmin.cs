using System;
using System.Collections.Generic;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The admin interface of Confluent.Kafka, on the simulated network.</summary>
/// <param name="link">The connections.</param>
/// <param name="owner">The client whose handle a dependent client was built from; otherwise null.</param>
internal sealed class SimulatedAdmin(ClientLink link, SimulatedClient? owner)
    : SimulatedClient(link, owner), IAdminClient
{
    public AdminCalls Calls => field ??= new(Link);

    public Metadata GetMetadata(TimeSpan timeout) => Calls.GetMetadata(null, timeout);

    public Metadata GetMetadata(string topic, TimeSpan timeout) =>
        Calls.GetMetadata(topic ?? throw new ArgumentNullException(nameof(topic)), timeout);

    public List<GroupInfo> ListGroups(TimeSpan timeout) => Calls.ListGroups(null, timeout);

    public GroupInfo? ListGroup(string group, TimeSpan timeout) =>
        Calls.ListGroups(group ?? throw new ArgumentNullException(nameof(group)), timeout) is [var found]
            ? found
            : null;

    public Task CreateTopicsAsync(
        IEnumerable<TopicSpecification> topics, CreateTopicsOptions? options = null) =>
        Calls.CreateTopics(topics, options ?? new());

    public Task DeleteTopicsAsync(IEnumerable<string> topics, DeleteTopicsOptions? options = null) =>
        Calls.DeleteTopics(topics, options ?? new());

    public Task CreatePartitionsAsync(
        IEnumerable<PartitionsSpecification> partitionsSpecifications,
        CreatePartitionsOptions? options = null) =>
        Calls.CreatePartitions(partitionsSpecifications, options ?? new());

    public Task<List<DeleteRecordsResult>> DeleteRecordsAsync(
        IEnumerable<TopicPartitionOffset> topicPartitionOffsets, DeleteRecordsOptions? options = null) =>
        Calls.DeleteRecords(topicPartitionOffsets, options ?? new());

    public Task<List<DescribeConfigsResult>> DescribeConfigsAsync(
        IEnumerable<ConfigResource> resources, DescribeConfigsOptions? options = null) =>
        Calls.DescribeConfigs(resources, options ?? new());

    public Task AlterConfigsAsync(
        Dictionary<ConfigResource, List<ConfigEntry>> configs, AlterConfigsOptions? options = null) =>
        Calls.ReplaceConfigs(configs, options ?? new());

    public Task<List<IncrementalAlterConfigsResult>> IncrementalAlterConfigsAsync(
        Dictionary<ConfigResource, List<ConfigEntry>> configs,
        IncrementalAlterConfigsOptions? options = null) =>
        Calls.ChangeConfigs(configs, options ?? new());

    public Task<ListConsumerGroupsResult> ListConsumerGroupsAsync(
        ListConsumerGroupsOptions? options = null) =>
        Calls.ListConsumerGroups(options ?? new());

    public Task<DescribeConsumerGroupsResult> DescribeConsumerGroupsAsync(
        IEnumerable<string> groups, DescribeConsumerGroupsOptions? options = null) =>
        Calls.DescribeGroups(groups, options ?? new());

    public Task DeleteGroupsAsync(IList<string> groups, DeleteGroupsOptions? options = null) =>
        Calls.DeleteGroups(groups, options ?? new());

    public Task<List<ListConsumerGroupOffsetsResult>> ListConsumerGroupOffsetsAsync(
        IEnumerable<ConsumerGroupTopicPartitions> groupPartitions,
        ListConsumerGroupOffsetsOptions? options = null) =>
        Calls.ListGroupOffsets(groupPartitions, options ?? new());

    public Task<List<AlterConsumerGroupOffsetsResult>> AlterConsumerGroupOffsetsAsync(
        IEnumerable<ConsumerGroupTopicPartitionOffsets> groupPartitions,
        AlterConsumerGroupOffsetsOptions? options = null) =>
        Calls.AlterGroupOffsets(groupPartitions, options ?? new());

    public Task<DeleteConsumerGroupOffsetsResult> DeleteConsumerGroupOffsetsAsync(
        string group,
        IEnumerable<TopicPartition> partitions,
        DeleteConsumerGroupOffsetsOptions? options = null) =>
        Calls.DeleteGroupOffsets(group, partitions, options ?? new());

    public Task CreateAclsAsync(IEnumerable<AclBinding> aclBindings, CreateAclsOptions? options = null) =>
        Calls.CreateAcls(aclBindings, options ?? new());

    public Task<DescribeAclsResult> DescribeAclsAsync(
        AclBindingFilter aclBindingFilter, DescribeAclsOptions? options = null) =>
        Calls.DescribeAcls(aclBindingFilter, options ?? new());

    public Task<List<DeleteAclsResult>> DeleteAclsAsync(
        IEnumerable<AclBindingFilter> aclBindingFilters, DeleteAclsOptions? options = null) =>
        Calls.DeleteAcls(aclBindingFilters, options ?? new());

    public Task<DescribeUserScramCredentialsResult> DescribeUserScramCredentialsAsync(
        IEnumerable<string> users, DescribeUserScramCredentialsOptions? options = null) =>
        Calls.DescribeUsers(users, options ?? new());

    public Task AlterUserScramCredentialsAsync(
        IEnumerable<UserScramCredentialAlteration> alterations,
        AlterUserScramCredentialsOptions? options = null) =>
        Calls.AlterUsers(alterations, options ?? new());
}
