using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Describes a group. Tries ConsumerGroupDescribe (KIP-848) first, and falls back to DescribeGroups for
/// classic groups and older brokers.
/// </summary>
internal sealed class GroupDescriber(ClusterClient cluster)
{
    private const string Dead = "Dead";    // the state of a missing group before Kafka 4.0

    /// <summary>Fails with GROUP_ID_NOT_FOUND if the group does not exist.</summary>
    public async EngineTask<AdminResult<GroupDescription>> Describe(string groupId, long timeoutMs)
    {
        var coordinator = new CoordinatorLink(cluster, groupId);
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var backoff = cluster.NewBackoff("client.group-retry");
        while (true)
        {
            var found = await DescribeModern(coordinator, deadline);
            if (found.Error is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion
                or ErrorCode.InvalidGroupId)    // only a classic group may have an empty id
            {
                found = await DescribeClassic(coordinator, deadline);
            }
            coordinator.OnResponse(found.Error);
            if (!await cluster.PauseToRetry(found.Error, backoff, deadline))
            {
                return found.IsOk
                    ? AdminResult<GroupDescription>.Ok(WithCoordinator(found.Value, coordinator))
                    : found;
            }
        }
    }

    public async EngineTask<AdminResult<GroupDescription>> DescribeShare(string groupId, long timeoutMs)
    {
        var coordinator = new CoordinatorLink(cluster, groupId);
        var result = await coordinator.Ask<ShareGroupDescribeResponse>(
            new ShareGroupDescribeRequest { GroupIds = [groupId] },
            timeoutMs,
            static it => (it.Groups[0].ErrorCode, it.Groups[0].ErrorMessage));
        return result.With(it => WithCoordinator(Read(it.Groups[0]), coordinator));
    }

    /// <summary>The assignment of a member has the input partitions of its active tasks.</summary>
    public async EngineTask<AdminResult<GroupDescription>> DescribeStreams(string groupId, long timeoutMs)
    {
        var coordinator = new CoordinatorLink(cluster, groupId);
        var result = await coordinator.Ask<StreamsGroupDescribeResponse>(
            new StreamsGroupDescribeRequest { GroupIds = [groupId] },
            timeoutMs,
            static it => (it.Groups[0].ErrorCode, it.Groups[0].ErrorMessage));
        return result.With(it => WithCoordinator(Read(it.Groups[0]), coordinator));
    }

    private async EngineTask<AdminResult<GroupDescription>> DescribeModern(
        CoordinatorLink coordinator, Instant deadline)
    {
        var request = new ConsumerGroupDescribeRequest { GroupIds = [coordinator.GroupId] };
        var reply = await coordinator.Send<ConsumerGroupDescribeResponse>(
            request, new RequestOptions(cluster.LeftMs(deadline)));
        if (!reply.TryResponse(out var response))
        {
            return AdminResult<GroupDescription>.Failed(reply.Error);
        }
        var group = response.Groups[0];
        return group.ErrorCode == ErrorCode.None
            ? AdminResult<GroupDescription>.Ok(Read(group))
            : AdminResult<GroupDescription>.Refused(group.ErrorCode, group.ErrorMessage);
    }

    private async EngineTask<AdminResult<GroupDescription>> DescribeClassic(
        CoordinatorLink coordinator, Instant deadline)
    {
        var request = new DescribeGroupsRequest { Groups = [coordinator.GroupId] };
        var reply = await coordinator.Send<DescribeGroupsResponse>(
            request, new RequestOptions(cluster.LeftMs(deadline)));
        if (!reply.TryResponse(out var response))
        {
            return AdminResult<GroupDescription>.Failed(reply.Error);
        }
        var group = response.Groups[0];
        var error = group.ErrorCode == ErrorCode.None && group.GroupState == Dead
            ? ErrorCode.GroupIdNotFound
            : group.ErrorCode;
        return error == ErrorCode.None
            ? AdminResult<GroupDescription>.Ok(Read(group))
            : AdminResult<GroupDescription>.Refused(error, group.ErrorMessage);
    }

    private GroupDescription WithCoordinator(GroupDescription group, CoordinatorLink coordinator)
    {
        cluster.Metadata.TryAddress(coordinator.Node, out var address);
        return group with { Coordinator = coordinator.Node, Address = address };
    }

    private static GroupDescription Read(DescribeGroupsResponseDescribedGroup group)
    {
        var areConsumers = group.ProtocolType is ConsumerProtocol.ProtocolType;
        var members = group.Members.ConvertAll(member => new GroupMemberDescription(
            member.MemberId,
            member.GroupInstanceId,
            member.ClientId,
            member.ClientHost,
            (areConsumers ? ConsumerProtocol.ReadAssignment(member.MemberAssignment) : null) ?? []));
        return new GroupDescription(
            group.GroupId, GroupDescription.Classic, group.GroupState, group.ProtocolData, members);
    }

    private static GroupDescription Read(ConsumerGroupDescribeResponseDescribedGroup group)
    {
        var members = group.Members.ConvertAll(member => new GroupMemberDescription(
            member.MemberId, member.InstanceId, member.ClientId, member.ClientHost, Read(member.Assignment))
        {
            Epoch = member.MemberEpoch,
            Target = Read(member.TargetAssignment),
        });
        return new GroupDescription(
            group.GroupId, GroupDescription.Consumer, group.GroupState, group.AssignorName, members)
        {
            Epoch = group.GroupEpoch,
            AssignmentEpoch = group.AssignmentEpoch,
        };
    }

    private static GroupDescription Read(ShareGroupDescribeResponseDescribedGroup group)
    {
        var described = group.Members;
        var members =
            from it in described
            let partitions = it.Assignment.TopicPartitions.SelectMany(
                static topic => topic.Partitions,
                static (topic, index) => new TopicPartition(topic.TopicName, index))
            select Member(it.MemberId, it.ClientId, it.ClientHost, it.MemberEpoch, partitions);
        return new(group.GroupId, GroupDescription.Share, group.GroupState, group.AssignorName, [.. members])
        {
            Epoch = group.GroupEpoch,
            AssignmentEpoch = group.AssignmentEpoch,
        };
    }

    private static GroupDescription Read(StreamsGroupDescribeResponseDescribedGroup group)
    {
        var parts = group.Topology?.Subtopologies ?? [];
        var members = group.Members.ConvertAll(it =>
            Member(it.MemberId, it.ClientId, it.ClientHost, it.MemberEpoch, Inputs(it.Assignment)) with
            {
                InstanceId = it.InstanceId,
            });
        return new(group.GroupId, "streams", group.GroupState, group.AssignorName ?? "", members)
        {
            Epoch = group.GroupEpoch,
            AssignmentEpoch = group.AssignmentEpoch,
            Streams = group,
        };

        IEnumerable<TopicPartition> Inputs(StreamsGroupDescribeResponseAssignment assignment) =>
            from tasks in assignment.ActiveTasks
            from part in parts
            where part.SubtopologyId == tasks.SubtopologyId
            from topic in part.SourceTopics.Concat(part.RepartitionSourceTopics.Select(static it => it.Name))
            from index in tasks.Partitions
            select new TopicPartition(topic, index);
    }

    private static GroupMemberDescription Member(
        string id, string clientId, string host, int epoch, IEnumerable<TopicPartition> partitions) =>
        new(id, null, clientId, host, [.. partitions.Order()]) { Epoch = epoch };

    private static List<TopicPartition> Read(ConsumerGroupDescribeResponseAssignment group)
    {
        var partitions = new List<TopicPartition>();
        foreach (var topic in group.TopicPartitions)
        {
            var name = topic.TopicName;
            partitions.AddRange(topic.Partitions.ConvertAll(index => new TopicPartition(name, index)));
        }
        partitions.Sort();
        return partitions;
    }
}
