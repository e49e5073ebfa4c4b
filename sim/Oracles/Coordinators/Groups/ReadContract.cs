using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>The rules for fetching a group's offsets, and for describing and listing the group.</summary>
internal sealed class ReadContract(ModelGroup group, TargetContract targets)
{
    private MetadataImage Image => group.Term.Image;

    /// <summary><paramref name="at"/> is the group's position in the request.</summary>
    public void Fetch(OffsetFetchRequest request, int at, ExpectedReply reply)
    {
        var query = reply.Version >= 8 ? request.Groups[at] : new()
        {
            Topics = request.Topics?.ConvertAll(static it =>
                new OffsetFetchRequestTopics { Name = it.Name, PartitionIndexes = it.PartitionIndexes }),
        };
        var member = group.Find(query.MemberId ?? "");
        if (group.IsConsumer && query is not { MemberId: null or "", MemberEpoch: < 0 }
            && member?.Has.Epoch != query.MemberEpoch)
        {
            reply.Expect(member is null ? ErrorCode.UnknownMemberId
                : member.IsClassic ? ErrorCode.IllegalGeneration
                : ErrorCode.StaleMemberEpoch);
            return;
        }
        var unstable = request.RequireStable ? group.Unstable : [];
        var all = group.Offsets.Keys.Where(one => Find(one) is not null)
            .Union(unstable)
            .Where(one => Image.Topic(one.Topic) is not null);
        var asked = query.Topics?.SelectMany(static it => it.PartitionIndexes, (it, index) =>
            new TopicPartition(reply.Version < 10 ? it.Name : Image.Topic(it.TopicId)?.Name ?? "", index));
        var rows = (asked ?? all.GroupBy(static one => one.Topic).SelectMany(static one => one))
            .Select(one => RowOf(one, unstable))
            .ToList();
        reply.ExpectCommitted<OffsetFetchResponse>(told => group.SameItems("the rows", rows, reply.Version < 8
            ? told.Topics.SelectMany(static topic => topic.Partitions, static (_, it) =>
                (it.PartitionIndex, it.ErrorCode, it.CommittedOffset, it.CommittedLeaderEpoch, it.Metadata))
            : told.Groups[at].Topics.SelectMany(static topic => topic.Partitions, static (_, it) =>
                (it.PartitionIndex, it.ErrorCode, it.CommittedOffset, it.CommittedLeaderEpoch,
                    it.Metadata))));
    }

    public void DescribeClassic(int at, ExpectedReply reply)
    {
        var isClassic = group is { Exists: true, IsConsumer: false };
        var protocol = group.Phase == ClassicState.Stable ? group.Protocol! : "";
        var head = isClassic ? (group.StateName, group.ProtocolType ?? "", protocol) : ("Dead", "", "");
        var members = (isClassic ? group.Members : []).ConvertAll(it => (
            (it.Id, it.Profile.Instance, it.Profile.ClientId, it.Profile.Host),
            (it.MetadataOf(protocol), ModelMember.Hex(it.Share))));
        var error = isClassic || reply.Version < 6 ? ErrorCode.None : ErrorCode.GroupIdNotFound;
        reply.Expect<DescribeGroupsResponse>(error, response =>
        {
            var told = response.Groups[at];
            group.Same("the description", head, (told.GroupState, told.ProtocolType, told.ProtocolData));
            group.SameItems("the members", members, told.Members.Select(static it => (
                (it.MemberId, it.GroupInstanceId, it.ClientId, it.ClientHost),
                (ModelMember.Hex(it.MemberMetadata), ModelMember.Hex(it.MemberAssignment)))));
        });
    }

    public void Describe(int at, ExpectedReply reply)
    {
        if (!group.AllowsConsumers)
        {
            reply.Expect(ErrorCode.UnsupportedVersion);
            return;
        }
        if (!group.IsConsumer)
        {
            reply.ExpectCommitted(ErrorCode.GroupIdNotFound);
            return;
        }
        var head = (group.StateName, group.Epoch, group.AssignmentEpoch, targets.Assignor);
        var members = group.Members.OrderBy(static it => it.Id, StringComparer.Ordinal).Select(it => (
            (it.Id, it.Profile.Instance, it.Profile.Rack, it.Profile.ClientId, it.Profile.Host),
            (it.Has.Epoch, it.IsClassic, Text(it.Topics), it.Profile.Pattern),
            (Text(group.NamesOf(it.Owned)), Text(group.NamesOf(it.Target))))).ToList();
        reply.ExpectCommitted<ConsumerGroupDescribeResponse>(response =>
        {
            var told = response.Groups[at];
            group.Same(
                "the description",
                head,
                (told.GroupState, told.GroupEpoch, told.AssignmentEpoch, told.AssignorName));
            group.SameItems("the members", members, told.Members.Select(static it => (
                (it.MemberId, it.InstanceId, it.RackId, it.ClientId, it.ClientHost),
                (it.MemberEpoch, it.MemberType == 0, Text(it.SubscribedTopicNames), it.SubscribedTopicRegex!),
                (Text(it.Assignment), Text(it.TargetAssignment)))));
        });
    }

    public void List(ListGroupsRequest request, ExpectedReply reply)
    {
        var type = group.IsConsumer ? ModelGroup.Consumer : "classic";
        var isListed =
            group.Exists && Passes(request.StatesFilter, group.StateName)
                && Passes(request.TypesFilter, type);
        (string, string, string)[] rows = isListed ? [(type, group.StateName, group.ProtocolType ?? "")] : [];
        reply.Expect<ListGroupsResponse>(ErrorCode.None, told => group.SameItems("the row", rows, told.Groups
            .Where(it => it.GroupId == group.Id)
            .Select(static it => (it.GroupType, it.GroupState, it.ProtocolType))));
    }

    private static bool Passes(List<string> filter, string value) =>
        filter is [] || filter.Contains(value, StringComparer.OrdinalIgnoreCase);

    private static string Text<T>(IEnumerable<T> items) => string.Join(' ', items);

    private static string Text(ConsumerGroupDescribeResponseAssignment assignment) =>
        Text(assignment.TopicPartitions.SelectMany(
            static it => it.Partitions, static (it, index) => new TopicPartition(it.TopicName, index)));

    /// <summary>A new topic does not inherit the offsets of a deleted topic with the same name.</summary>
    private CommittedOffset? Find(TopicPartition partition) =>
        group.Offsets.GetValueOrDefault(partition) is { } offset
        && (offset.TopicId.IsZero || Image.Topic(offset.TopicId) is not null) ? offset : null;

    private (int, ErrorCode, long, int, string?) RowOf(
        TopicPartition at, IReadOnlyList<TopicPartition> unstable)
    {
        var error = at.Topic.Length == 0 ? ErrorCode.UnknownTopicId
            : unstable.Contains(at) ? ErrorCode.UnstableOffsetCommit
            : ErrorCode.None;
        return error == ErrorCode.None && Find(at) is { } offset
            ? (at.Partition, error, offset.Offset, offset.Epoch, offset.Metadata)
            : (at.Partition, error, -1, -1, "");
    }
}
