using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;

namespace Testbed.Node.Groups;

/// <summary>
/// The membership of a share group or streams group. Its members use only the heartbeat API of their group
/// type, so the requests of the classic protocol are rejected.
/// </summary>
internal interface IHeartbeatMembers : IGroupMembers
{
    int Count { get; }

    string IGroupMembers.ProtocolType => GroupType;

    bool IGroupMembers.IsEmpty => Count == 0;

    bool IGroupMembers.IsRebalancing => false;

    /// <summary>The replay calls this for each record of the group. A null value is a tombstone.</summary>
    void Apply(ICoordinatorKey key, ICoordinatorValue? value);

    /// <summary>The coordinator calls this after topics were created, expanded or deleted.</summary>
    void OnTopicsChanged();

    void IGroupMembers.Join(JoinCommand request, Action<GroupJoinResult> reply) =>
        reply(new GroupJoinResult(ErrorCode.InconsistentGroupProtocol, ""));

    void IGroupMembers.Sync(SyncCommand request, Action<GroupSyncResult> reply) =>
        reply(new GroupSyncResult(ErrorCode.UnknownMemberId));

    ErrorCode IGroupMembers.Heartbeat(string memberId, string? instanceId, int generation) =>
        ErrorCode.UnknownMemberId;

    IReadOnlyList<ErrorCode> IGroupMembers.Leave(
        IReadOnlyList<(string MemberId, string? InstanceId)> leaving) =>
        [.. leaving.Select(static _ => ErrorCode.UnknownMemberId)];
}
