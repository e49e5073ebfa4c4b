using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Confluent.Kafka.Admin;
using Testbed.Client;
using EngineError = Testbed.Wire.ErrorCode;

namespace Testbed.Testing.Simulation;

/// <summary>The calls of a simulated admin client about consumer groups.</summary>
internal sealed class GroupCalls(AdminCalls calls)
{
    public async Task<ListConsumerGroupsResult> List(ListConsumerGroupsOptions? options)
    {
        var lists = await calls.ForEach(
            [0],
            options?.RequestTimeout,
            (_, ms) => calls.Admin.ListGroups(ms),
            static (_, result) => AdminCalls.ValueOf(result));
        var groups = lists[0].Select(static group => new ConsumerGroupListing
        {
            GroupId = group.Id,
            State = Parse<ConsumerGroupState>(group.State),
            Type = Parse<ConsumerGroupType>(group.Type),
            IsSimpleConsumerGroup = group.ProtocolType.Length == 0,
        });
        return new ListConsumerGroupsResult
        {
            Valid =
            [
                .. groups.Where(group => (options?.MatchStates?.Contains(group.State) ?? true)
                    && (options?.MatchTypes?.Contains(group.Type) ?? true)),
            ],
        };
    }

    public async Task<DescribeConsumerGroupsResult> Describe(IEnumerable<string> groups, TimeSpan? timeout) =>
        new()
    {
        ConsumerGroupDescriptions =
            await calls.ForEach(groups, timeout, calls.Admin.DescribeGroup, Description),
    };

    public Task<List<ListConsumerGroupOffsetsResult>> ListOffsets(
        IEnumerable<ConsumerGroupTopicPartitions> groups, TimeSpan? timeout) => calls.ForEach(
            groups.Select(
                static one =>
                    (one.Group, Asked: one.TopicPartitions?.ConvertAll(static name => name.ToEngine()))),
            timeout,
            (one, ms) => calls.Admin.ListGroupOffsets(one.Group, ms, one.Asked),
            static (one, found) =>
            {
                found.Error.ThrowIfFailed();
                var offsets = (one.Asked ?? [.. found.Offsets.Keys]).ConvertAll(
                    partition => new TopicPartitionOffsetError(
                    partition.ToConfluent(found.Offsets),
                    Errors.None));
                return new ListConsumerGroupOffsetsResult { Group = one.Group, Partitions = offsets };
            });

    public async Task<List<AlterConsumerGroupOffsetsResult>> AlterOffsets(
        IEnumerable<ConsumerGroupTopicPartitionOffsets> groups, TimeSpan? timeout)
    {
        var reports = await calls.ForEach(
            groups,
            timeout,
            (one, ms) => calls.Admin.AlterGroupOffsets(one.Group, one.TopicPartitionOffsets.ToEngine(), ms),
            static (one, result) => new AlterConsumerGroupOffsetsReport
            {
                Group = one.Group,
                Error = result.Error.ToConfluent(),
                Partitions = one.TopicPartitionOffsets.ConvertAll(offset =>
                    new TopicPartitionOffsetError(offset, result.Error.ToConfluent())),
            },
            static all => all.Exists(static one => one.Error.IsError)
                ? new AlterConsumerGroupOffsetsException(all)
                : null);
        return reports.ConvertAll(
            static one =>
                new AlterConsumerGroupOffsetsResult { Group = one.Group, Partitions = one.Partitions });
    }

    public async Task<DeleteConsumerGroupOffsetsResult> DeleteOffsets(
        string group, List<TopicPartition> partitions, TimeSpan? timeout)
    {
        await calls.ForEach(
            [group],
            timeout,
            (_, ms) => calls.Admin.DeleteGroupOffsets(
                group, partitions.ConvertAll(static one => one.ToEngine()), ms),
            (_, result) => new DeleteConsumerGroupOffsetsReport
            {
                Group = group,
                Error = result.Error.ToConfluent(),
                Partitions = partitions.ConvertAll(one =>
                    new TopicPartitionOffsetError(one, Offset.Unset, result.Error.ToConfluent())),
            },
            static all => all[0].Error.IsError ? new DeleteConsumerGroupOffsetsException(all[0]) : null);
        return new DeleteConsumerGroupOffsetsResult { Group = group, Partitions = partitions };
    }

    private static T Parse<T>(string name)
        where T : struct => Enum.TryParse<T>(name, ignoreCase: true, out var value) ? value : default;

    private static ConsumerGroupDescription Description(string id, AdminResult<GroupDescription> result)
    {
        var group = result.Error == EngineError.GroupIdNotFound
            ? new GroupDescription(id, "classic", "Dead", "", [])
            : AdminCalls.ValueOf(result);
        return new ConsumerGroupDescription
        {
            GroupId = id,
            Error = Errors.None,
            State = Parse<ConsumerGroupState>(group.State),
            GroupType = Parse<ConsumerGroupType>(group.Type),
            PartitionAssignor = group.Assignor,
            Coordinator =
                new() { Id = group.Coordinator.Value, Host = group.Address.Host, Port = group.Address.Port },
            Members =
            [
                .. group.Members.Select(static member => new MemberDescription
                {
                    ConsumerId = member.Id,
                    GroupInstanceId = member.InstanceId,
                    ClientId = member.ClientId,
                    Host = member.Host,
                    Assignment = new()
                    {
                        TopicPartitions = [.. member.Assignment.Select(static one => one.ToConfluent())],
                    },
                }),
            ],
        };
    }
}
