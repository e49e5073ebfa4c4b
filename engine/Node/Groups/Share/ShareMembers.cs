using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Settings;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>
/// Serves the members of a share group (KIP-932). Members may have the same partition, so a member gets its
/// target assignment at its next heartbeat, without a revocation.
/// </summary>
internal sealed class ShareMembers(string id, IGroupHost host) : IHeartbeatMembers
{
    private const int FirstEpochMax = 1_000_000;

    private readonly ConsumerSessions _sessions = new();

    public ShareGroup Group { get; } = new(id);

    /// <summary>Only one operation at a time changes the group's state in the share coordinators.</summary>
    public ShareStateWork Work { get; set; }

    /// <summary>When to check next that the share coordinators still have the group's state.</summary>
    public Instant NextCheck { get; set; }

    public string GroupType => "share";

    public string StateName => Count == 0 ? "Empty" : "Stable";

    public int Count => Group.Members.Count;

    public bool IsVoid => Group.IsVoid;

    public long EmptySinceMs => -1;

    public Instant NextDeadline => _sessions.NextDeadline;

    public int SessionTimeoutMs => host.SettingsOf(id).Chosen(
        Setting.ShareOverride.SessionTimeoutMs, Setting.Share.SessionTimeoutMs,
        Setting.Share.MinSessionTimeoutMs, Setting.Share.MaxSessionTimeoutMs);

    /// <summary>The subscribed partitions that cannot be assigned until their state exists.</summary>
    public IEnumerable<TopicIdPartition> Uninitialized => Group.Subscribed()
        .SelectMany(name => TopicIdPartition.Of(host.Topics.Find(name)))
        .Where(partition => !Group.Partitions.Initialized.Contains(partition));

    private int HeartbeatIntervalMs => host.SettingsOf(id).Chosen(
        Setting.ShareOverride.HeartbeatIntervalMs, Setting.Share.HeartbeatIntervalMs,
        Setting.Share.MinHeartbeatIntervalMs, Setting.Share.MaxHeartbeatIntervalMs);

    private int AssignmentIntervalMs => host.SettingsOf(id).Chosen(
        Setting.ShareOverride.AssignmentIntervalMs, Setting.Share.AssignmentIntervalMs,
        Setting.Share.MinAssignmentIntervalMs, Setting.Share.MaxAssignmentIntervalMs);

    private long Hash => TopicsHash.Of(Group.Subscribed(), host.Topics);

    public static string Missing(string id, Group? other) => ErrorText.Short(other is null
        ? $"there is no share group '{id}'"
        : $"Group {id} is not a share group, but a {other.Members.GroupType} group. Use another group.id");

    /// <summary>
    /// Writes the records of a new group. Each epoch takes a record, so an epoch that follows the log's end
    /// differs from those of a deleted group with this id. That fences leaders which still have its state.
    /// </summary>
    public void Create() => Change(changes =>
    {
        var epoch = 1 + (int)(host.LogEnd.Value % FirstEpochMax);
        changes.Add([ShareGroupRecords.Epoch(id, epoch, 0), ShareGroupRecords.AssignmentEpoch(id, epoch, 0)]);
    });

    /// <summary>Responds once the member's records are committed.</summary>
    public void Heartbeat(HeartbeatCommand request, Action<HeartbeatResult> reply)
    {
        if (Refusal(request) is { } refusal)
        {
            reply(refusal);
            return;
        }
        var changes = new GroupChanges(Group.Apply);
        var result = new HeartbeatResult(ErrorCode.None) { MemberId = request.MemberId, MemberEpoch = -1 };
        if (request.MemberEpoch == HeartbeatCommand.Leaves)
        {
            Remove(request.MemberId, changes);
        }
        else
        {
            Admit(request, changes);
            AssignIfDue(changes);
            result = Advance(request, changes);
        }
        host.Write(changes.Records, error => reply(error == ErrorCode.None ? result : new(error)));
    }

    /// <summary>Stores the partitions in a new group epoch, which also serves as a state epoch.</summary>
    public void Store(SharedPartitions partitions) => Change(changes =>
    {
        changes.Add(ShareGroupRecords.Partitions(id, partitions, host.Topics));
        NextEpoch(changes);
    });

    public void Apply(ICoordinatorKey key, ICoordinatorValue? value) => Group.Apply(key, value);

    public void OnLoaded()
    {
        foreach (var member in Group.Members.Keys)
        {
            Renew(member);
        }
        OnTopicsChanged();
    }

    public void OnTopicsChanged()
    {
        if (Hash != Group.TopicsHash)
        {
            Change(NextEpoch);
        }
    }

    public void OnTime()
    {
        foreach (var member in _sessions.Late(host.Now))
        {
            Change(changes => Remove(member, changes));
        }
    }

    public IReadOnlySet<string> Subscribed() => Group.Subscribed();

    public ErrorCode CheckCommit(CommitCommand commit) => ErrorCode.GroupIdNotFound;

    public ErrorCode CheckFetch(string memberId, int epoch) => ErrorCode.None;

    public IReadOnlyList<GroupRecord> Delete() => ShareGroupRecords.DeleteEmpty(id);

    private HeartbeatResult? Refusal(HeartbeatCommand request)
    {
        var (member, epoch) = (request.MemberId, request.MemberEpoch);
        if (Group.Members.ContainsKey(member))
        {
            var current = Group.AssignmentOf(member);
            return epoch <= HeartbeatCommand.Joins || epoch == current.Epoch || epoch == current.PreviousEpoch
                ? null
                : new(ErrorCode.FencedMemberEpoch, $"the epoch is {current.Epoch}, not {epoch}; join again");
        }
        return epoch != HeartbeatCommand.Joins
                ? new(ErrorCode.UnknownMemberId, $"'{member}' is not a member of the group; join again")
            : Work == ShareStateWork.Administering
                ? new(ErrorCode.CoordinatorLoadInProgress, "the group's offsets are being changed; try again")
            : Count >= host.SettingsOf(id).Broker.Get(Setting.Share.MaxSize)
                ? new(ErrorCode.GroupMaxSizeReached, $"{Count} members are the limit of group.share.max.size")
            : null;
    }

    private void Admit(HeartbeatCommand request, GroupChanges changes)
    {
        var known = Group.Members.GetValueOrDefault(request.MemberId);
        var topics =
            new SortedSet<string>(request.Topics ?? known!.SubscribedTopicNames, StringComparer.Ordinal);
        var isNew = known is null || !topics.SetEquals(known.SubscribedTopicNames);
        var rack = request.RackId ?? known?.RackId;
        if (isNew || (rack, request.ClientId, request.ClientHost)
            != (known!.RackId, known.ClientId, known.ClientHost))
        {
            changes.Add(ShareGroupRecords.Member(id, request.MemberId, new()
            {
                RackId = rack,
                ClientId = request.ClientId,
                ClientHost = request.ClientHost,
                SubscribedTopicNames = [.. topics],
            }));
        }
        if (isNew)
        {
            NextEpoch(changes);
        }
        Renew(request.MemberId);
    }

    private void AssignIfDue(GroupChanges changes)
    {
        if (Group.Epoch <= Group.AssignmentEpoch
            || TargetAssignment.LeftMs(host, Group.AssignedMs, AssignmentIntervalMs) > 0)
        {
            return;
        }
        foreach (var (member, target) in Group.Members.Keys.Zip(SimpleAssignor.Assign(Group, host.Topics)))
        {
            if (!Group.TargetOf(member).SetEquals(target))
            {
                changes.Add(ShareGroupRecords.Target(id, member, target));
            }
        }
        changes.Add(ShareGroupRecords.AssignmentEpoch(id, Group.Epoch, host.WallMs));
    }

    /// <summary>Gives the member its target assignment, less the topics that it has left since.</summary>
    private HeartbeatResult Advance(HeartbeatCommand request, GroupChanges changes)
    {
        var (member, epoch) = (request.MemberId, Group.AssignmentEpoch);
        var before = Group.AssignmentOf(member);
        var partitions = Group.TargetOf(member).Intersect(Group.Members[member].SubscribedTopicNames
            .SelectMany(name => TopicIdPartition.Of(host.Topics.Find(name))));
        var isChanged = !partitions.SetEquals(before.Partitions);
        if (isChanged || epoch != before.Epoch)
        {
            var previous = epoch == before.Epoch ? before.PreviousEpoch : before.Epoch;
            changes.Add(ShareGroupRecords.Assignment(id, member, new(epoch, previous, partitions)));
        }
        var mayHaveMissed = request.Topics is not null || request.MemberEpoch != before.Epoch;
        return new HeartbeatResult(ErrorCode.None)
        {
            MemberId = member,
            MemberEpoch = epoch,
            HeartbeatIntervalMs = HeartbeatIntervalMs,
            Assignment = isChanged || mayHaveMissed ? partitions : null,
        };
    }

    private void Remove(string member, GroupChanges changes)
    {
        changes.Add(ShareGroupRecords.DeleteMember(id, member));
        _sessions.Forget(member);
        NextEpoch(changes);
        if (Count == 0)
        {
            // Without a time, the next member need not wait for the assignment interval (KAFKA-20442).
            changes.Add(ShareGroupRecords.AssignmentEpoch(id, Group.Epoch, 0));
        }
    }

    private void Renew(string member) => _sessions.Renew(member, host.Now.PlusMs(SessionTimeoutMs));

    private void NextEpoch(GroupChanges changes) =>
        changes.Add(ShareGroupRecords.Epoch(id, Group.Epoch + 1, Hash));

    private void Change(Action<GroupChanges> change)
    {
        var changes = new GroupChanges(Group.Apply);
        change(changes);
        host.Write(changes.Records, static _ => { });
    }
}

/// <summary>The operation that is changing a group's state in the share coordinators.</summary>
internal enum ShareStateWork
{
    None = 0,

    /// <summary>Subscribed partitions are being initialized.</summary>
    Preparing,

    /// <summary>Offsets are being altered or deleted, so no member may join.</summary>
    Administering,
}
