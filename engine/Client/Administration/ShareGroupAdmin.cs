using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Describes share groups and manages their start offsets. <see cref="Admin"/> lists and deletes groups of
/// every kind. Calls are retried until their timeout while a coordinator moves or loads.
/// </summary>
public sealed class ShareGroupAdmin
{
    private readonly ClusterClient _cluster;

    internal ShareGroupAdmin(ClusterClient cluster) => _cluster = cluster;

    /// <summary>Fails with GROUP_ID_NOT_FOUND if the group does not exist or is of another kind.</summary>
    public EngineTask<AdminResult<GroupDescription>> Describe(string groupId, long timeoutMs) =>
        new GroupDescriber(_cluster).DescribeShare(groupId, timeoutMs);

    /// <summary>Returns the partitions for which the group has state, sorted.</summary>
    public async EngineTask<AdminResult<IReadOnlyList<ShareStartOffset>>> ListOffsets(
        string groupId, long timeoutMs)
    {
        var result = await new CoordinatorLink(_cluster, groupId).Ask<DescribeShareGroupOffsetsResponse>(
            new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = groupId, Topics = null }] },
            timeoutMs,
            static it => (it.Groups[0].ErrorCode, it.Groups[0].ErrorMessage));
        return result.With<IReadOnlyList<ShareStartOffset>>(static response =>
        [
            .. from topic in response.Groups[0].Topics
               from it in topic.Partitions
               let partition = new TopicPartition(topic.TopicName, it.PartitionIndex)
               orderby partition
               select it.ErrorCode == ErrorCode.None
                   ? new ShareStartOffset(partition, it.ErrorCode, new(it.StartOffset), new(it.LeaderEpoch))
                   {
                       Lag = it.Lag < 0 ? null : it.Lag,
                   }
                   : new ShareStartOffset(partition, it.ErrorCode, Offset.None, LeaderEpoch.None),
        ]);
    }

    /// <summary>
    /// Sets start offsets, and discards the acknowledgements and delivery counts of these partitions. Fails
    /// with NON_EMPTY_GROUP while the group has members. Creates a missing group.
    /// </summary>
    public async EngineTask<CommitResult> AlterOffsets(
        string groupId, SortedDictionary<TopicPartition, Offset> offsets, long timeoutMs)
    {
        var request = new AlterShareGroupOffsetsRequest { GroupId = groupId };
        foreach (var ((topic, index), offset) in offsets)
        {
            if (request.Topics.LastOrDefault()?.TopicName != topic)
            {
                request.Topics.Add(new() { TopicName = topic });
            }

            request.Topics[^1].Partitions.Add(new() { PartitionIndex = index, StartOffset = offset.Value });
        }

        var result = await new CoordinatorLink(_cluster, groupId).Ask<AlterShareGroupOffsetsResponse>(
            request, timeoutMs, static it => (it.ErrorCode, it.ErrorMessage));
        List<KeyValuePair<TopicPartition, ErrorCode>> refused =
        [
            .. from topic in result.Value?.Responses ?? []
               from it in topic.Partitions
               where it.ErrorCode != ErrorCode.None
               select KeyValuePair.Create(
                   new TopicPartition(topic.TopicName, it.PartitionIndex), it.ErrorCode),
        ];
        var error = refused is [var first, ..] ? first.Value : result.Error;
        return new CommitResult(error, MayBeStored: error != ErrorCode.None) { Refused = refused };
    }

    /// <summary>Deletes the state that a group without members has for these topics.</summary>
    public async EngineTask<AdminResult<IReadOnlyList<TopicOutcome>>> DeleteOffsets(
        string groupId, IReadOnlyList<string> topics, long timeoutMs)
    {
        var request = new DeleteShareGroupOffsetsRequest
        {
            GroupId = groupId,
            Topics =
                [.. topics.Select(static it => new DeleteShareGroupOffsetsRequestTopic { TopicName = it })],
        };
        var result = await new CoordinatorLink(_cluster, groupId).Ask<DeleteShareGroupOffsetsResponse>(
            request, timeoutMs, static it => (it.ErrorCode, it.ErrorMessage));
        return result.With<IReadOnlyList<TopicOutcome>>(static response => response.Responses.ConvertAll(
            static it => new TopicOutcome(it.TopicName, it.ErrorCode, it.ErrorMessage)));
    }
}

/// <summary>The progress of a share group in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Error">Why the state or the lag could not be read.</param>
/// <param name="Offset">The group is done with all records below; None until it has stored any.</param>
/// <param name="Epoch">The leader epoch of the last change.</param>
public sealed record ShareStartOffset(
    TopicPartition Partition, ErrorCode Error, Offset Offset, LeaderEpoch Epoch)
{
    /// <summary>The number of offsets that the group is not done with; null if unknown.</summary>
    public long? Lag { get; init; }
}
