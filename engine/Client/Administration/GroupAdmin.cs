using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Lists and deletes groups, and changes their offsets. Retries until the timeout while the coordinator is
/// moving or loading.
/// </summary>
internal sealed class GroupAdmin(ClusterClient cluster)
{
    /// <summary>
    /// Lists all groups, sorted by id (ordinal). Queries every broker, because each knows only the groups
    /// that it coordinates.
    /// </summary>
    public async EngineTask<AdminResult<IReadOnlyList<GroupListing>>> List(long timeoutMs)
    {
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        if (!await cluster.FindBrokers(deadline))
        {
            return AdminResult<IReadOnlyList<GroupListing>>.Failed(ErrorCode.NetworkException);
        }
        var groups = new SortedDictionary<string, GroupListing>(StringComparer.Ordinal);
        foreach (var id in new List<int>(cluster.Metadata.Brokers.Keys))
        {
            var outcome = await List(new NodeId(id), deadline);
            if (!outcome.TryResponse(out var response))
            {
                return AdminResult<IReadOnlyList<GroupListing>>.NoResponse(outcome);
            }
            if (response.ErrorCode != ErrorCode.None)
            {
                return AdminResult<IReadOnlyList<GroupListing>>.Refused(response.ErrorCode);
            }
            foreach (var entry in response.Groups)
            {
                groups[entry.GroupId] =
                    new GroupListing(entry.GroupId, entry.ProtocolType, entry.GroupState, entry.GroupType);
            }
        }
        return AdminResult<IReadOnlyList<GroupListing>>.Ok([.. groups.Values]);
    }

    /// <summary>Deletes an empty group and its committed offsets.</summary>
    public async EngineTask<GroupOutcome> Delete(string groupId, long timeoutMs)
    {
        var coordinator = new CoordinatorLink(cluster, groupId);
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var backoff = cluster.NewBackoff("client.group-retry");
        while (true)
        {
            var request = new DeleteGroupsRequest { GroupsNames = [groupId] };
            var reply = await coordinator.Send<DeleteGroupsResponse>(
                request, new RequestOptions(cluster.LeftMs(deadline)));
            var entry = reply.Response?.Results.Find(one => one.GroupId == groupId);
            var error = entry?.ErrorCode ?? reply.Error;
            coordinator.OnResponse(error);

            // Do not retry after a lost response. If the group was deleted, the retry would report
            // GROUP_ID_NOT_FOUND.
            var isUnknown = entry is null && reply.WasSent;
            if (isUnknown || !await cluster.PauseToRetry(error, backoff, deadline))
            {
                return new GroupOutcome(groupId, error, entry?.ErrorMessage);
            }
        }
    }

    /// <summary>Returns the group's committed offsets for the given partitions, or for all if null.</summary>
    public EngineTask<CommittedOffsets> Offsets(
        string groupId, IReadOnlyList<TopicPartition>? partitions, long timeoutMs) =>
        new GroupOffsetClient(cluster, new CoordinatorLink(cluster, groupId)) { RequiresStable = false }
            .Fetch(partitions, cluster.Shard.Now.PlusMs(timeoutMs));

    /// <summary>Commits offsets as a non-member; see <see cref="Admin.AlterGroupOffsets"/>.</summary>
    public EngineTask<CommitResult> AlterOffsets(
        string groupId, SortedDictionary<TopicPartition, OffsetAndMetadata> offsets, long timeoutMs) =>
        new GroupOffsetClient(cluster, new CoordinatorLink(cluster, groupId))
            .Commit(GroupMember.NonMember, offsets, cluster.Shard.Now.PlusMs(timeoutMs));

    /// <summary>Deletes committed offsets, except for topics that a member subscribes to.</summary>
    public async EngineTask<CommitResult> DeleteOffsets(
        string groupId, IReadOnlyList<TopicPartition> partitions, long timeoutMs)
    {
        var coordinator = new CoordinatorLink(cluster, groupId);
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        var backoff = cluster.NewBackoff("client.group-retry");
        var request = new OffsetDeleteRequest { GroupId = groupId };
        foreach (var partition in new SortedSet<TopicPartition>(partitions))
        {
            if (request.Topics.Count == 0 || request.Topics[^1].Name != partition.Topic)
            {
                request.Topics.Add(new OffsetDeleteRequestTopic { Name = partition.Topic });
            }
            var index = new OffsetDeleteRequestPartition { PartitionIndex = partition.Partition };
            request.Topics[^1].Partitions.Add(index);
        }
        while (true)
        {
            var reply = await coordinator.Send<OffsetDeleteResponse>(
                request, new RequestOptions(cluster.LeftMs(deadline)));
            var error = reply.Response?.ErrorCode ?? reply.Error;
            coordinator.OnResponse(error);
            if (!await cluster.PauseToRetry(error, backoff, deadline))
            {
                return new CommitResult(error, reply.WasSent && reply.Response is null)
                {
                    Refused = reply.Response is null ? [] : Refused(reply.Response),
                };
            }
        }
    }

    /// <summary>Lists the groups that one broker coordinates. Retries while it is loading them.</summary>
    private async EngineTask<RequestOutcome<ListGroupsResponse>> List(NodeId broker, Instant deadline)
    {
        var backoff = cluster.NewBackoff("client.group-retry");
        while (true)
        {
            var terms = new RequestOptions(cluster.LeftMs(deadline));
            var outcome = await cluster.Send<ListGroupsResponse>(broker, new ListGroupsRequest(), terms);
            var error = outcome.Response?.ErrorCode ?? ErrorCode.None;
            if (!await cluster.PauseToRetry(error, backoff, deadline))
            {
                return outcome;
            }
        }
    }

    private static List<KeyValuePair<TopicPartition, ErrorCode>> Refused(OffsetDeleteResponse response)
    {
        var refused = new List<KeyValuePair<TopicPartition, ErrorCode>>();
        foreach (var topic in response.Topics)
        {
            foreach (var one in topic.Partitions)
            {
                if (one.ErrorCode != ErrorCode.None)
                {
                    refused.Add(new(new TopicPartition(topic.Name, one.PartitionIndex), one.ErrorCode));
                }
            }
        }
        return refused;
    }
}

/// <summary>
/// A group in a ListGroups response. The protocol type is empty for groups that only store offsets. State and
/// type use Kafka's names. Brokers before 2.6 leave the state empty, and brokers before 4.0 the type.
/// </summary>
public sealed record GroupListing(string Id, string ProtocolType, string State, string Type);

/// <summary>The result of a change to one group.</summary>
public sealed record GroupOutcome(string Id, ErrorCode Error, string? Message);
