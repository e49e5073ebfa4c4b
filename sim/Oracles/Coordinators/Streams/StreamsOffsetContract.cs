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

    public void Commit(
        OffsetCommitRequest request, ExpectedReply reply, IDictionary<TopicPartition, CommittedOffset> kept)
    {
        var offsets = OffsetCommits.Of(term, request, reply.Version);
        var knowsEpochs = reply.Version >= FirstVersionWithEpochs;
        var error = Admit(request.MemberId, request.GenerationIdOrMemberEpoch, knowsEpochs, offsets);
        if (error == ErrorCode.None && offsets.Valid.Count > 0)
        {
            offsets.Valid.ToList().ForEach(it => kept[it.Key] = it.Value);
            reply.ExpectCommitted(error);
        }
        else
        {
            reply.Expect(error);
        }
    }

    public void Fetch(OffsetFetchRequestGroup? asked, ExpectedReply reply)
    {
        var member = group.State!.Find(asked?.MemberId);
        if (asked is null or { MemberId: null, MemberEpoch: < 0 }
            || member?.Holding.Epoch == asked.MemberEpoch)
        {
            reply.ExpectCommitted(ErrorCode.None);
        }
        else
        {
            reply.Expect(member is null ? ErrorCode.UnknownMemberId : ErrorCode.StaleMemberEpoch);
        }
    }

    public Action<OffsetDeleteResponse> Delete(
        OffsetDeleteRequest request, IDictionary<TopicPartition, CommittedOffset> kept)
    {
        var world = group.World;
        var errors = request.Topics.SelectMany(static it => it.Partitions, (topic, it) =>
            it.PartitionIndex >= world.PartitionsOf(topic.Name) ? ErrorCode.UnknownTopicOrPartition
            : IsRead(topic.Name, world) ? ErrorCode.GroupSubscribedToTopic
            : ErrorCode.None).ToList();
        var asked = request.Topics.SelectMany(
            static it => it.Partitions,
            static (topic, it) => new TopicPartition(topic.Name, it.PartitionIndex));
        asked.Where((_, i) => errors[i] == ErrorCode.None).ToList().ForEach(it => kept.Remove(it));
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

    public ErrorCode Admit(string memberId, int epoch, bool knowsEpochs, OffsetCommits offsets)
    {
        if (group.State!.Find(memberId) is not { Holding: var holding })
        {
            return epoch < 0 && group.State.Members is [] ? ErrorCode.None : ErrorCode.UnknownMemberId;
        }
        var world = group.World;
        var owned =
            from task in holding.Assigned.Concat(holding.Revoking)
            where !task.Key.IsStandby && task.Value <= epoch
            from topic in world.InputsOf(task.Key.Subtopology)
            select new TopicPartition(topic, task.Key.Partition);
        return !knowsEpochs ? ErrorCode.UnsupportedVersion
            : epoch > holding.Epoch || (epoch < holding.Epoch && offsets.Valid.Keys.Except(owned).Any())
                ? ErrorCode.StaleMemberEpoch
            : ErrorCode.None;
    }

    private bool IsRead(string topic, StreamsWorld world) =>
        group.State!.Members.Count > 0 && world.InputsOf(subtopology: null).Contains(topic);
}
