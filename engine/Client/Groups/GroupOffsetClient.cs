using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Commits and fetches the offsets of a group.</summary>
internal sealed class GroupOffsetClient(ClusterClient cluster, CoordinatorLink coordinator)
{
    private const short FetchVersionMin = 8;      // batched OffsetFetch; Kafka 3.0
    private const short CommitVersionMin = 7;
    private const short NamesVersionMax = 9;      // later versions name topics by id only
    private const short IdsVersionMax = 10;

    /// <summary>
    /// True if a fetch waits for pending transactional offset commits (KIP-447). A consumer must wait,
    /// otherwise it would process the records of a committing transaction again.
    /// </summary>
    public bool RequiresStable { get; init; } = true;

    /// <summary>True if a fetch never uses topic ids, so that it does not wait for a deleted topic.</summary>
    public bool FetchesByName { get; init; }

    /// <summary>
    /// Commits offsets, and retries retriable errors until the deadline. The coordinator rejects a wrong
    /// generation. UNKNOWN_TOPIC_OR_PARTITION is not retried. A member commits before it revokes partitions,
    /// so retries for a deleted topic would delay the rebalance.
    /// </summary>
    public async EngineTask<CommitResult> Commit(
        GroupMember member, SortedDictionary<TopicPartition, OffsetAndMetadata> offsets, Instant deadline)
    {
        var backoff = cluster.NewBackoff("client.commit-retry");
        var mayBeStored = false;
        while (true)
        {
            var result = await CommitOnce(member, offsets, deadline);
            mayBeStored |= result.MayBeStored;
            var isFinal = result.Error == ErrorCode.UnknownTopicOrPartition;
            if (isFinal || !await cluster.PauseToRetry(result.Error, backoff, deadline))
            {
                return result with { MayBeStored = !result.IsOk && mayBeStored };
            }
        }
    }

    public async EngineTask<CommitResult> CommitOnce(
        GroupMember member, SortedDictionary<TopicPartition, OffsetAndMetadata> offsets, Instant deadline)
    {
        if (offsets.Count == 0)
        {
            return new CommitResult(ErrorCode.None, MayBeStored: false);
        }
        var request = new OffsetCommitRequest
        {
            GroupId = coordinator.GroupId,
            GenerationIdOrMemberEpoch = member.Generation,
            MemberId = member.Id,
            GroupInstanceId = member.InstanceId,
        };
        var versionMax = IdsVersionMax;
        foreach (var (partition, offset) in offsets)
        {
            Add(request, partition, offset);
            versionMax = offset.TopicId.IsZero ? NamesVersionMax : versionMax;
        }
        var terms = new RequestOptions(cluster.LeftMs(deadline), CommitVersionMin, versionMax);
        var reply = await coordinator.Send<OffsetCommitResponse>(request, terms);
        return reply.TryResponse(out var response)
            ? Read(request, response)
            : new CommitResult(reply.Error, reply.WasSent);
    }

    /// <summary>Fetches committed offsets, and retries UNSTABLE_OFFSET_COMMIT.</summary>
    /// <param name="partitions">The partitions to look up, or null for all.</param>
    /// <param name="deadline">The time limit for all attempts.</param>
    /// <param name="waitsForTopics">
    /// True to retry unknown topic ids; false to list their partitions in the result.
    /// </param>
    public async EngineTask<CommittedOffsets> Fetch(
        IReadOnlyList<TopicPartition>? partitions, Instant deadline, bool waitsForTopics = true)
    {
        var backoff = cluster.NewBackoff("client.committed-retry");
        while (true)
        {
            var found = await FetchOnce(partitions, deadline);
            if (found.Unknown is { Count: > 0 } && waitsForTopics)
            {
                await cluster.Refresh(deadline);    // the client or the coordinator has stale metadata
                found = CommittedOffsets.Failed(ErrorCode.UnknownTopicId);
            }
            if (!await cluster.PauseToRetry(found.Error, backoff, deadline))
            {
                return found;
            }
        }
    }

    private async EngineTask<CommittedOffsets> FetchOnce(
        IReadOnlyList<TopicPartition>? partitions, Instant deadline)
    {
        var group = new OffsetFetchRequestGroup
        {
            GroupId = coordinator.GroupId,
            Topics = partitions is null ? null : Topics(partitions),
        };
        var request = new OffsetFetchRequest { Groups = [group], RequireStable = RequiresStable };
        var isById = group.Topics?.TrueForAll(static topic => !topic.TopicId.IsZero) == true;
        var versionMax = isById && !FetchesByName ? IdsVersionMax : NamesVersionMax;
        var terms = new RequestOptions(cluster.LeftMs(deadline), FetchVersionMin, versionMax);
        var reply = await coordinator.Send<OffsetFetchResponse>(request, terms);
        if (!reply.TryResponse(out var response))
        {
            return CommittedOffsets.Failed(reply.Error);
        }
        var reported = response.Groups.Find(one => one.GroupId == coordinator.GroupId);
        return reported is null
            ? CommittedOffsets.Failed(ErrorCode.UnknownServerError)
            : Read(reported, group);
    }

    private List<OffsetFetchRequestTopics> Topics(IReadOnlyList<TopicPartition> partitions)
    {
        var topics = new SortedDictionary<string, OffsetFetchRequestTopics>(StringComparer.Ordinal);
        foreach (var partition in partitions)
        {
            if (!topics.TryGetValue(partition.Topic, out var topic))
            {
                _ = cluster.Metadata.TryTopic(partition.Topic, out var known);
                topic = new OffsetFetchRequestTopics
                {
                    Name = partition.Topic,
                    TopicId = known?.Id ?? Uuid.Zero,
                };
                topics.Add(partition.Topic, topic);
            }
            topic.PartitionIndexes.Add(partition.Partition);
        }
        return [.. topics.Values];
    }

    private CommittedOffsets Read(OffsetFetchResponseGroup reported, OffsetFetchRequestGroup asked)
    {
        coordinator.OnResponse(reported.ErrorCode);
        var offsets = new SortedDictionary<TopicPartition, OffsetAndMetadata>();
        var unknown = new List<TopicPartition>();
        var error = reported.ErrorCode;
        foreach (var topic in reported.Topics)
        {
            var requested = asked.Topics?.Find(one =>
                topic.Name.Length > 0 ? one.Name == topic.Name : one.TopicId == topic.TopicId);
            var name = topic.Name.Length > 0 ? topic.Name : requested?.Name ?? "";
            foreach (var one in topic.Partitions)
            {
                if (one.ErrorCode == ErrorCode.UnknownTopicId)
                {
                    cluster.MarkStale(name);
                    unknown.Add(new TopicPartition(name, one.PartitionIndex));
                    continue;
                }
                error = error == ErrorCode.None ? one.ErrorCode : error;
                if (one.ErrorCode == ErrorCode.None && one.CommittedOffset >= 0)
                {
                    offsets[new TopicPartition(name, one.PartitionIndex)] = new OffsetAndMetadata(
                        new Offset(one.CommittedOffset),
                        new LeaderEpoch(one.CommittedLeaderEpoch),
                        one.Metadata ?? "")
                    {
                        TopicId = requested?.TopicId ?? Uuid.Zero,
                    };
                }
            }
        }
        return error == ErrorCode.None
            ? new CommittedOffsets(error, offsets) { Unknown = unknown }
            : CommittedOffsets.Failed(error);
    }

    /// <summary>
    /// Adds a partition. Partitions must be added in sorted order, which groups them by topic.
    /// </summary>
    private static void Add(OffsetCommitRequest request, TopicPartition partition, OffsetAndMetadata offset)
    {
        if (request.Topics.Count == 0
            || request.Topics[^1].Name != partition.Topic
            || request.Topics[^1].TopicId != offset.TopicId)
        {
            request.Topics.Add(new OffsetCommitRequestTopic
            {
                Name = partition.Topic,
                TopicId = offset.TopicId,
            });
        }
        request.Topics[^1].Partitions.Add(new OffsetCommitRequestPartition
        {
            PartitionIndex = partition.Partition,
            CommittedOffset = offset.Offset.Value,
            CommittedLeaderEpoch = offset.Epoch.Value,
            CommittedMetadata = offset.Metadata,
        });
    }

    private CommitResult Read(OffsetCommitRequest request, OffsetCommitResponse response)
    {
        var refused = new List<KeyValuePair<TopicPartition, ErrorCode>>();
        var mayBeStored = false;
        var error = ErrorCode.None;
        foreach (var topic in response.Topics)
        {
            // The response identifies the topic by name or by id, depending on its version.
            var name = topic.Name.Length > 0
                ? topic.Name
                : request.Topics.Find(asked => asked.TopicId == topic.TopicId)?.Name ?? "";
            foreach (var one in topic.Partitions)
            {
                var reported = one.ErrorCode == ErrorCode.UnknownTopicId
                    ? ErrorCode.UnknownTopicOrPartition
                    : one.ErrorCode;
                mayBeStored |= reported == ErrorCode.None || CoordinatorLink.MayHideSuccess(reported);
                if (reported != ErrorCode.None)
                {
                    refused.Add(new(new TopicPartition(name, one.PartitionIndex), reported));
                    // A group-level error takes precedence over an unknown topic.
                    var isFirst = error is ErrorCode.None or ErrorCode.UnknownTopicOrPartition;
                    error = isFirst ? reported : error;
                }
            }
        }
        mayBeStored &= error != ErrorCode.None;
        coordinator.OnResponse(error);
        return new CommitResult(error, mayBeStored) { Refused = refused };
    }
}

/// <summary>The result of an offset commit.</summary>
/// <param name="Error">None if all offsets were committed, otherwise the first error.</param>
/// <param name="MayBeStored">True if some or all offsets may have been committed despite the error.</param>
public readonly record struct CommitResult(ErrorCode Error, bool MayBeStored)
{
    public bool IsOk => Error == ErrorCode.None;

    /// <summary>The partitions that the coordinator rejected; empty if no response arrived.</summary>
    public IReadOnlyList<KeyValuePair<TopicPartition, ErrorCode>> Refused { get; init; } = [];
}

/// <summary>
/// The committed offsets of a group. Partitions without a committed offset are omitted. Empty after an error.
/// </summary>
public readonly record struct CommittedOffsets(
    ErrorCode Error, SortedDictionary<TopicPartition, OffsetAndMetadata> Offsets)
{
    public bool IsOk => Error == ErrorCode.None;

    /// <summary>
    /// The partitions whose topic id the coordinator does not know, because the topic was deleted or
    /// recreated.
    /// </summary>
    internal IReadOnlyList<TopicPartition> Unknown { get; init; } = [];

    internal static CommittedOffsets Failed(ErrorCode error) => new(error, []);
}
