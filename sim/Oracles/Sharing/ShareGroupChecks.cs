using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Coordinators;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>Checks the heartbeats, evictions and assignments of share groups.</summary>
internal sealed class ShareGroupChecks(List<string> ids)
{
    private const string Promise = SharePromises.Member;

    private readonly Dictionary<(ShareBroker, TopicPartition), GroupTable> _tables = [];
    private readonly Dictionary<(GroupTable, string Group, string Member), Instant> _heardAt = [];
    private readonly Dictionary<(ShareBroker, string Group), int> _sessionsMs = [];
    private readonly List<(ShareBroker Broker, Group Live)> _renewed = [];
    private ShareGroupHeartbeatRequest? _serving;
    private Action? _whenHandled;

    public ShareGroup? Find(ShareBroker broker, string id) => Find(TableOf(broker, id), id);

    /// <summary>Returns a member whose session has ended, or null. An outage may have restarted it.</summary>
    public string? SilentMember(ShareBroker broker) => (
        from id in broker.IsAlive ? ids : []
        from member in Find(broker, id)?.Members.Keys.ToList() ?? []
        let heardAt = _heardAt.GetValueOrDefault((TableOf(broker, id)!, id, member))
        where heardAt.PlusMs(ShortestSessionMs(broker, id)) < broker.Now
        select member).FirstOrDefault();

    public static ShareGroup? Find(GroupTable? table, string id) =>
        (table?.Find(id)?.Members as ShareMembers)?.Group;

    public void OnLoaded(ShareBroker broker, GroupsLoaded loaded) =>
        _tables[(broker, loaded.Partition)] = loaded.Groups;

    public void OnMetadata(ShareBroker broker) => ids.ForEach(id => ShortestSessionMs(broker, id));

    public void OnLeft(ShareBroker broker, TopicPartition partition) => _tables.Remove((broker, partition));

    public void OnWritten(ShareBroker broker, GroupRecordsWritten written)
    {
        foreach (var record in written.Records)
        {
            if (record is { Key: ShareGroupMemberMetadataKey gone, Value: null })
            {
                var isKnown = _heardAt.Remove((written.Groups, gone.GroupId, gone.MemberId), out var at);
                var mayGo = !isKnown || broker.Now >= at.PlusMs(ShortestSessionMs(broker, gone.GroupId))
                    || (_serving?.MemberId, _serving?.MemberEpoch) == (gone.MemberId, -1);
                broker.Require(Promise, mayGo, $"{gone.MemberId} is removed before its session timeout");
            }
            else if (record is { Key: ShareGroupTargetAssignmentMetadataKey key, Value: not null }
                && Find(written.Groups, key.GroupId) is { } group)
            {
                var isDated = group.AssignedMs > 0 || group.Members.Count == 0;
                broker.Require(Promise, isDated, $"the assignment of {group.Id} has no time");
                var problem = ProblemOfTarget(broker, group);
                broker.Require(Promise, problem is null, $"{group.Id} {problem}");
            }
        }
    }

    /// <summary>Call when the handler of the last request has returned or responds.</summary>
    public void OnHandled()
    {
        _whenHandled?.Invoke();
        (_serving, _whenHandled) = (null, null);
    }

    /// <summary>A handler may set the group's timer after it has responded.</summary>
    public void OnStepDone()
    {
        OnHandled();
        foreach (var (broker, live) in _renewed)
        {
            var hasTimer = live.WokenBy <= live.Members.NextDeadline;
            broker.Require(Promise, hasTimer, $"{live.Id} has no timer for the end of a member's session");
        }
        _renewed.Clear();
    }

    /// <summary>Returns the check of the response.</summary>
    public Action<IResponse> OnHeartbeat(
        ShareBroker broker, ShareGroupHeartbeatRequest request, RequestAccess sender)
    {
        var (id, member, table) = (request.GroupId, request.MemberId, TableOf(broker, request.GroupId));
        var (expected, before) = (ErrorOf(broker, table, request), Find(table, id)?.AssignmentOf(member));
        var topics = request.SubscribedTopicNames
            ?? Find(table, id)?.Members.GetValueOrDefault(member)?.SubscribedTopicNames ?? [];
        var rack = request.RackId ?? Find(table, id)?.Members.GetValueOrDefault(member)?.RackId;
        var (arrivedAt, deadline) = (broker.Now, table?.Find(id)?.Members.NextDeadline);
        var (wanted, stored, hasHash) = ("", false, false);
        var epochs = Find(table, id) is { } found ? new ShareEpochChecks(broker, found, request) : null;
        string? problem = null;
        _serving = request;
        _whenHandled = () =>
        {
            var group = Find(table, id) ?? new(id);
            var target = group.TargetOf(member).Intersect(PartitionsOf(broker, topics));
            var isTold = request.SubscribedTopicNames is not null || request.MemberEpoch != before?.Epoch
                || !target.SetEquals(before.Partitions);
            var intervalMs = broker.Number(id, "heartbeat.interval.ms", 5_000);
            var known = group.Members.GetValueOrDefault(member);
            var subscribed = known?.SubscribedTopicNames;
            var live = table?.Find(id);
            problem = live is null ? null : epochs?.Problem(live);
            if (live is not null && live.Members.NextDeadline != deadline)
            {
                _renewed.Add((broker, live));
            }
            if (request.MemberEpoch >= 0 && group.AssignmentEpoch == group.Epoch)
            {
                problem ??= ProblemOfTarget(broker, group);
            }
            hasHash = group.TopicsHash != 0 || target.IsEmpty;
            (wanted, stored) = request.MemberEpoch < 0
                ? (Text(-1, 0, null), subscribed is null)
                : (Text(group.AssignmentEpoch, intervalMs, isTold ? target : null),
                    subscribed?.SequenceEqual(topics.Distinct().Order(StringComparer.Ordinal)) == true
                        && (known!.RackId, known.ClientId) == (rack, sender.ClientId ?? "")
                        && known.ClientHost.Length > 0
                        && group.AssignmentOf(member).Partitions.SetEquals(target));
        };
        return response =>
        {
            var told = (ShareGroupHeartbeatResponse)response;
            if (!CoordinatorTerm.IsUnavailable(told.ErrorCode))
            {
                broker.Same(Promise, $"the error for {member}", expected, told.ErrorCode);
            }

            if (told.ErrorCode == ErrorCode.None)
            {
                var all = told.Assignment?.TopicPartitions
                    .SelectMany(static it => TopicIdPartition.Of(it.TopicId, it.Partitions));
                var text = Text(told.MemberEpoch, told.HeartbeatIntervalMs, all);
                broker.Same(Promise, $"the response to {member}", wanted, text);
                broker.Require(Promise, stored, $"the group has stored wrong values for {member}");
                broker.Same(Promise, "the member id in the response", member, told.MemberId);
                broker.Require(Promise, hasHash, $"{id} has stored no hash of its topics");
                broker.Require(Promise, problem is null, $"after a heartbeat of {member}, {id} {problem}");
                _heardAt[(table!, id, member)] = arrivedAt;
            }
        };
    }

    /// <summary>Returns the check of the response.</summary>
    public Action<IResponse> OnDescribe(ShareBroker broker, string id)
    {
        var group = Find(broker, id);
        var members = group?.Members.Select(it => (
            it.Key, group.AssignmentOf(it.Key).Epoch, it.Value.RackId, it.Value.ClientId, it.Value.ClientHost,
            string.Join(',', it.Value.SubscribedTopicNames),
            string.Concat(
                from at in @group.AssignmentOf(it.Key).Partitions
                let topic = broker.Image.Topic(at.Topic)
                where topic is not null
                select (at.Topic, topic.Name, at.Partition)))) ?? [];
        var state = members.Any() ? "Stable" : "Empty";
        var expected =
            group is null ? null : $"{(state, group.Epoch, group.AssignmentEpoch)}{string.Concat(members)}";
        return response =>
        {
            var told = ((ShareGroupDescribeResponse)response).Groups[0];
            var text = $"{(told.GroupState, told.GroupEpoch, told.AssignmentEpoch)}"
                + string.Concat(told.Members.Select(static it => (
                    it.MemberId, it.MemberEpoch, it.RackId, it.ClientId, it.ClientHost,
                    string.Join(',', it.SubscribedTopicNames),
                    string.Concat(it.Assignment.TopicPartitions.SelectMany(
                        static one => one.Partitions, static (one, i) => (one.TopicId, one.TopicName, i))))));
            if (!CoordinatorTerm.IsUnavailable(told.ErrorCode))
            {
                broker.Same(Promise, $"group {id}", expected, told.ErrorCode == ErrorCode.None ? text : null);
            }
        };
    }

    private int ShortestSessionMs(ShareBroker broker, string id) => _sessionsMs[(broker, id)] = int.Min(
        broker.Number(id, "session.timeout.ms", 45_000),
        _sessionsMs.GetValueOrDefault((broker, id), int.MaxValue));

    private GroupTable? TableOf(ShareBroker broker, string id) =>
        broker.Image.Topic(GroupCoordinator.Topic) is { } topic
            ? _tables.GetValueOrDefault(
                (broker, new(topic.Name, CoordinatorTopic.PartitionOf(id, topic.Partitions.Count))))
            : null;

    private static ErrorCode ErrorOf(
        ShareBroker broker, GroupTable? table, ShareGroupHeartbeatRequest request)
    {
        var (group, epoch) = (Find(table, request.GroupId), request.MemberEpoch);
        var known = group?.Members.ContainsKey(request.MemberId) == true
            ? group.AssignmentOf(request.MemberId)
            : null;
        return request switch
        {
            { GroupId: "" } or { MemberId: "" } or { RackId: "" } or { MemberEpoch: < -1 }
                or { MemberEpoch: 0, SubscribedTopicNames: null or [] } => ErrorCode.InvalidRequest,
            _ when table is null => ErrorCode.NotCoordinator,
            _ when group is null =>
                epoch == 0 && table.Find(request.GroupId) is null
                    ? ErrorCode.None
                    : ErrorCode.GroupIdNotFound,
            _ when known is not null => epoch <= 0 || epoch == known.Epoch || epoch == known.PreviousEpoch
                ? ErrorCode.None
                : ErrorCode.FencedMemberEpoch,
            _ when epoch != 0 => ErrorCode.UnknownMemberId,
            _ when group.Members.Count >= broker.Number("", "max.size", 200) => ErrorCode.GroupMaxSizeReached,
            _ => ErrorCode.None,
        };
    }

    private static string? ProblemOfTarget(ShareBroker broker, ShareGroup group)
    {
        var seats = group.Members.Select(it => (
            Allowed: group.Partitions.Initialized.Intersect(
                PartitionsOf(broker, it.Value.SubscribedTopicNames)),
            Target: group.TargetOf(it.Key))).ToList();
        foreach (var (allowed, target) in seats)
        {
            var isAlike = seats.TrueForAll(it => it.Allowed.SetEquals(allowed));
            var problem = !target.IsSubsetOf(allowed) ? "has a partition without a subscription or state"
                : target.IsEmpty != allowed.IsEmpty ? "leaves a member idle"
                : !allowed.IsSubsetOf(seats.SelectMany(static it => it.Target)) ? "omits a partition"
                : isAlike && seats.Exists(it => it.Target.Count > target.Count + 1) ? "is uneven"
                : null;
            if (problem is not null)
            {
                return $"has a target assignment that {problem}";
            }
        }
        return null;
    }

    private static IEnumerable<TopicIdPartition> PartitionsOf(ShareBroker broker, List<string> topics) =>
        from name in topics
        let topic = broker.Image.Topic(name)
        from partition in topic?.Partitions ?? []
        select new TopicIdPartition(topic!.Id, partition.Index);

    private static string Text(int epoch, int intervalMs, IEnumerable<TopicIdPartition>? partitions) =>
        $"epoch {epoch}, {intervalMs} ms, {(partitions is null ? "no change" : string.Concat(partitions))}";
}
