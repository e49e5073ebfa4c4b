using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The rules for committing, deleting and expiring a group's offsets.</summary>
internal sealed class OffsetContract(ModelGroup group, TargetContract targets)
{
    private CoordinatorTerm Term => group.Term;

    private bool CanBeDeleted => group.Exists || group.Unstable.Count > 0;

    public void Adopt(Group? live)
    {
        foreach (var (partition, offset) in live?.Offsets.All ?? [])
        {
            group.Offsets[partition] = offset;
        }
    }

    /// <summary>Returns the error for the sender of a commit, as the newest clients get it.</summary>
    public ErrorCode Admit(string memberId, string? instance, int epoch, OffsetCommits offsets)
    {
        if (epoch < 0 && group is { Members: [], Phase: ClassicState.Empty })
        {
            return ErrorCode.None;
        }
        var error = group.Identify(memberId, group.IsConsumer ? null : instance);
        if (error != ErrorCode.None)
        {
            return group.Exists ? error : ErrorCode.GroupIdNotFound;
        }
        var member = group.Find(memberId)!;
        var since = member.Has.Assigned.AddRange(member.Has.Revoking);

        // An older member epoch is valid for the partitions that the member had by then (KIP-1251).
        var isValid = !group.IsConsumer ? epoch == group.Epoch : epoch == member.Has.Epoch
            || (epoch < member.Has.Epoch && offsets.Valid.All(it =>
                since.TryGetValue(new(it.Value.TopicId, it.Key.Partition), out var first) && first <= epoch));
        return isValid ? ErrorCode.None
            : member.IsClassic ? ErrorCode.IllegalGeneration
            : ErrorCode.StaleMemberEpoch;
    }

    public void Commit(OffsetCommitRequest request, ExpectedReply reply)
    {
        var offsets = OffsetCommits.Of(Term, request, reply.Version);
        var member = group.Find(request.MemberId);
        var error =
            Admit(request.MemberId, request.GroupInstanceId, request.GenerationIdOrMemberEpoch, offsets);
        if (error == ErrorCode.None && member is not null && !group.IsConsumer)
        {
            group.Renew(member);
        }
        error = (error, reply.Version) switch
        {
            (_, < 9) when member is { IsClassic: false } => ErrorCode.UnsupportedVersion,
            (ErrorCode.GroupIdNotFound, < 9) => ErrorCode.IllegalGeneration,
            (ErrorCode.None, _) when group.Phase == ClassicState.CompletingRebalance =>
                ErrorCode.RebalanceInProgress,
            _ => error,
        };
        if (error != ErrorCode.None || offsets.Valid.Count == 0)
        {
            reply.Expect<OffsetCommitResponse>(error, Check);
            return;
        }
        foreach (var (partition, offset) in offsets.Valid)
        {
            group.Offsets[partition] = offset;
            if (group.Unstable.Contains(partition))
            {
                Term.Mark("pending-offset-replaced");
                group.Unstable = [.. group.Unstable.Except([partition])];
            }
        }
        reply.ExpectCommitted<OffsetCommitResponse>(Check);

        void Check(OffsetCommitResponse told) => offsets.Check(OffsetCommits.ErrorsOf(told), error);
    }

    public void Delete(OffsetDeleteRequest request, ExpectedReply reply)
    {
        if (!CanBeDeleted || group is { Members: not [], ProtocolType: not ModelGroup.Consumer })
        {
            reply.Expect(CanBeDeleted ? ErrorCode.NonEmptyGroup : ErrorCode.GroupIdNotFound);
            return;
        }
        var errors = new List<ErrorCode>();
        foreach (var at in request.Topics.SelectMany(
            static it => it.Partitions, static (it, one) => new TopicPartition(it.Name, one.PartitionIndex)))
        {
            var exists = at.Partition < Term.Image.Topic(at.Topic)?.Partitions.Count;
            errors.Add(!exists ? ErrorCode.UnknownTopicOrPartition
                : IsSubscribed(at.Topic) ? ErrorCode.GroupSubscribedToTopic
                : ErrorCode.None);
            if (errors[^1] == ErrorCode.None)
            {
                group.Offsets.Remove(at);
                group.Unstable = [.. group.Unstable.Except([at])];
            }
        }
        if (!group.Exists)
        {
            group.Become(isConsumer: false, epoch: 1, Term.WallMs);    // the group outlives its last offset
            group.Stored = group.RecordText;
        }
        reply.ExpectCommitted<OffsetDeleteResponse>(told => group.SameItems(
            "the errors",
            errors,
            told.Topics.SelectMany(static it => it.Partitions, (_, it) => it.ErrorCode)));
    }

    public void DeleteGroup(ExpectedReply reply)
    {
        if (!CanBeDeleted || group is not { Members: [], Phase: ClassicState.Empty })
        {
            reply.Expect(CanBeDeleted ? ErrorCode.NonEmptyGroup : ErrorCode.GroupIdNotFound);
            return;
        }
        Term.Mark("group-deleted");
        group.Offsets.Clear();
        group.Unstable = [];
        group.Become(isConsumer: false, epoch: 0, sinceMs: -1);
        reply.ExpectCommitted(ErrorCode.None);
    }

    /// <summary>Retention begins with the commit, or later when the group becomes empty (KIP-211).</summary>
    public void Expire()
    {
        if (group.Unstable.Count > 0 || group.Phase is not (ClassicState.Empty or ClassicState.Stable))
        {
            return;
        }
        var retentionMs = Term.Setting("offsets.retention.minutes") * 60_000;
        foreach (var (at, offset) in group.Offsets.ToList())
        {
            var sinceMs = Math.Max(offset.CommittedMs, group.Members is [] ? group.SinceMs : -1);
            var endMs = offset.ExpiresMs >= 0 ? offset.ExpiresMs : sinceMs + retentionMs;
            if (endMs <= Term.WallMs && !IsSubscribed(at.Topic))
            {
                Term.Mark("offset-expired");
                group.Offsets.Remove(at);
            }
        }
        if (group is { Members: [], Offsets.Count: 0 })
        {
            group.Become(isConsumer: false, epoch: 0, sinceMs: -1);
        }
    }

    /// <summary>An offset goes with its topic, unless an open transaction may still replace it.</summary>
    public void DropObsolete(Func<TopicPartition, bool> mayStay)
    {
        foreach (var (at, offset) in group.Offsets.ToList())
        {
            var topic = offset.TopicId.IsZero ? Term.Image.Topic(at.Topic) : Term.Image.Topic(offset.TopicId);
            if (topic is null && !group.Unstable.Contains(at) && !mayStay(at))
            {
                group.Offsets.Remove(at);
            }
        }
    }

    /// <summary>A member whose metadata is not a consumer's may use any topic.</summary>
    private bool IsSubscribed(string topic) => group.Members.Exists(one => group.IsConsumer
        ? targets.TopicsOf(one).Contains(topic)
        : group.ProtocolType != ModelGroup.Consumer || one.Subscription?.Topics.Contains(topic) != false);
}
