using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>
/// Reserves the id of a share group or streams group that Kafka has stored. Kafka cannot load a partition of
/// __consumer_offsets in which one id has records of two group types. The group admits no member and does not
/// expire.
/// </summary>
internal sealed class ReservedMembers(string id, bool isShare) : IGroupMembers
{
    /// <summary>The ids of the members that may have records.</summary>
    public SortedSet<string> MemberIds { get; } = new(StringComparer.Ordinal);

    public bool IsShare => isShare;

    public string GroupType => isShare ? "share" : "streams";

    public string ProtocolType => GroupType;

    public string StateName => "Empty";

    public bool IsEmpty => true;

    public bool IsRebalancing => false;

    public bool IsVoid => false;

    public long EmptySinceMs => -1;

    public Instant NextDeadline => Instant.Never;

    /// <summary>Returns what a key of a share or streams group names; null for any other key.</summary>
    public static (string Group, bool IsShare, string? Member)? Read(ICoordinatorKey key) => key switch
    {
        ShareGroupMetadataKey it => (it.GroupId, true, null),
        ShareGroupStatePartitionMetadataKey it => (it.GroupId, true, null),
        ShareGroupTargetAssignmentMetadataKey it => (it.GroupId, true, null),
        ShareGroupMemberMetadataKey it => (it.GroupId, true, it.MemberId),
        ShareGroupTargetAssignmentMemberKey it => (it.GroupId, true, it.MemberId),
        ShareGroupCurrentMemberAssignmentKey it => (it.GroupId, true, it.MemberId),
        StreamsGroupMetadataKey it => (it.GroupId, false, null),
        StreamsGroupTopologyKey it => (it.GroupId, false, null),
        StreamsGroupTargetAssignmentMetadataKey it => (it.GroupId, false, null),
        StreamsGroupMemberMetadataKey it => (it.GroupId, false, it.MemberId),
        StreamsGroupTargetAssignmentMemberKey it => (it.GroupId, false, it.MemberId),
        StreamsGroupCurrentMemberAssignmentKey it => (it.GroupId, false, it.MemberId),
        _ => null,
    };

    /// <summary>Whether the group's Kafka Streams application returns with the classic protocol.</summary>
    public bool YieldsTo(JoinCommand request) =>
        !isShare && request.Protocols.Any(static protocol => protocol.Name == "stream");

    public IReadOnlySet<string>? Subscribed() => new SortedSet<string>(StringComparer.Ordinal);

    public void OnLoaded()
    {
        // No member has a session.
    }

    public void OnTime()
    {
        // The group sets no deadline.
    }

    public void Join(JoinCommand request, Action<GroupJoinResult> reply) =>
        reply(new GroupJoinResult(ErrorCode.InconsistentGroupProtocol, request.MemberId));

    public void Sync(SyncCommand request, Action<GroupSyncResult> reply) =>
        reply(new GroupSyncResult(ErrorCode.UnknownMemberId));

    public ErrorCode Heartbeat(string memberId, string? instanceId, int generation) =>
        ErrorCode.UnknownMemberId;

    public IReadOnlyList<ErrorCode> Leave(IReadOnlyList<(string MemberId, string? InstanceId)> leaving) =>
        [.. leaving.Select(static _ => ErrorCode.UnknownMemberId)];

    public ErrorCode CheckCommit(CommitCommand commit) =>
        isShare ? ErrorCode.GroupIdNotFound
        : commit.Generation < 0 ? ErrorCode.None
        : ErrorCode.UnknownMemberId;

    public ErrorCode CheckFetch(string memberId, int epoch) => ErrorCode.None;

    /// <summary>Kafka's replay needs this order: assignments, then members, and then the group.</summary>
    public IReadOnlyList<GroupRecord> Delete() =>
        (isShare ? ShareKeys() : StreamsKeys()).ConvertAll(static key => new GroupRecord(key, null));

    private List<ICoordinatorKey> ShareKeys() =>
    [
        .. MemberIds.Select(it => new ShareGroupCurrentMemberAssignmentKey { GroupId = id, MemberId = it }),
        .. MemberIds.Select(it => new ShareGroupTargetAssignmentMemberKey { GroupId = id, MemberId = it }),
        new ShareGroupTargetAssignmentMetadataKey { GroupId = id },
        .. MemberIds.Select(it => new ShareGroupMemberMetadataKey { GroupId = id, MemberId = it }),
        new ShareGroupStatePartitionMetadataKey { GroupId = id },
        new ShareGroupMetadataKey { GroupId = id },
    ];

    private List<ICoordinatorKey> StreamsKeys() =>
    [
        .. MemberIds.Select(it => new StreamsGroupCurrentMemberAssignmentKey { GroupId = id, MemberId = it }),
        .. MemberIds.Select(it => new StreamsGroupTargetAssignmentMemberKey { GroupId = id, MemberId = it }),
        new StreamsGroupTargetAssignmentMetadataKey { GroupId = id },
        .. MemberIds.Select(it => new StreamsGroupMemberMetadataKey { GroupId = id, MemberId = it }),
        new StreamsGroupTopologyKey { GroupId = id },
        new StreamsGroupMetadataKey { GroupId = id },
    ];
}
