using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The rules for the offset requests of a streams group, and for offset expiry.</summary>
internal sealed class StreamsOffsetContract(StreamsContract group, CoordinatorTerm term)
{
    private const short FirstVersionWithEpochs = 9;

    public void Commit(OffsetCommitRequest request, ExpectedReply reply)
    {
        var offsets = new OffsetCommits(term, isById: reply.Version >= 10);
        request.Topics.ForEach(topic => topic.Partitions.ForEach(it => offsets.Add(
            topic.Name, it.PartitionIndex, new(0, 0, it.CommittedMetadata ?? "", 0, topic.TopicId))));
        var error = Admit(request, reply.Version, offsets);
        if (error == ErrorCode.None && offsets.Valid.Count > 0)
        {
            reply.ExpectCommitted(error);
        }
        else
        {
            reply.Expect(error);
        }
    }

    public ErrorCode Fetch(OffsetFetchRequestGroup? asked) =>
        asked is null or { MemberId: null, MemberEpoch: < 0 } ? ErrorCode.None
        : group.State!.Find(asked.MemberId) is not { } member ? ErrorCode.UnknownMemberId
        : member.Holding.Epoch != asked.MemberEpoch ? ErrorCode.StaleMemberEpoch
        : ErrorCode.None;

    public Action<OffsetDeleteResponse> Delete(OffsetDeleteRequest request)
    {
        var world = group.World;
        var errors = request.Topics.SelectMany(static it => it.Partitions, (topic, it) =>
            it.PartitionIndex >= world.PartitionsOf(topic.Name) ? ErrorCode.UnknownTopicOrPartition
            : IsRead(topic.Name, world) ? ErrorCode.GroupSubscribedToTopic
            : ErrorCode.None).ToList();
        return told => term.SameItems(
            ModelGroup.Contract, "the errors",
            errors, told.Topics.SelectMany(static it => it.Partitions, static (_, it) => it.ErrorCode));
    }

    /// <summary>An empty group ends with its last offset.</summary>
    public void Expire(List<KeyValuePair<TopicPartition, CommittedOffset>> before, Group? live)
    {
        var (state, world) = (group.State!, group.World);
        var emptyMs = state.Members is [] ? state.AssignedMs : -1;
        var oldestMs = term.WallMs - (60_000 * term.Setting("offsets.retention.minutes"));
        var kept = before.FindAll(it => IsRead(it.Key.Topic, world) || (it.Value.ExpiresMs >= 0
            ? it.Value.ExpiresMs > term.WallMs
            : Math.Max(emptyMs, it.Value.CommittedMs) > oldestMs));
        term.SameItems(ModelGroup.Timing, "the offsets", kept, live?.Offsets.All ?? []);
        group.State = kept is [] && state.Members is [] ? null : state;
    }

    private ErrorCode Admit(OffsetCommitRequest request, short version, OffsetCommits offsets)
    {
        var epoch = request.GenerationIdOrMemberEpoch;
        if (group.State!.Find(request.MemberId) is not { Holding: var holding })
        {
            return epoch < 0 && group.State.Members is [] ? ErrorCode.None : ErrorCode.UnknownMemberId;
        }
        var world = group.World;
        var owned =
            from task in holding.Assigned.Concat(holding.Revoking)
            where !task.Key.IsStandby && task.Value <= epoch
            from topic in world.InputsOf(task.Key.Subtopology)
            select new TopicPartition(topic, task.Key.Partition);
        return version < FirstVersionWithEpochs ? ErrorCode.UnsupportedVersion
            : epoch > holding.Epoch || (epoch < holding.Epoch && offsets.Valid.Keys.Except(owned).Any())
                ? ErrorCode.StaleMemberEpoch
            : ErrorCode.None;
    }

    private bool IsRead(string topic, StreamsWorld world) =>
        group.State!.Members.Count > 0 && world.InputsOf(subtopology: null).Contains(topic);
}
