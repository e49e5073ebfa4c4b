using System;
using System.Collections.Generic;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>Routes StreamsGroupHeartbeat requests to their groups.</summary>
internal sealed class StreamsRequests(GroupTable groups, IGroupHost host)
{
    /// <summary>A join creates the group, or converts an empty classic group and keeps its offsets.</summary>
    public void Heartbeat(StreamsHeartbeat beat, Action<StreamsGroupHeartbeatResponse> reply)
    {
        var id = beat.Request.GroupId;
        var former = groups.Find(id)?.Members;
        var isNew = beat.IsJoining && former is null or ClassicMembers { IsEmpty: true };
        if ((isNew ? new StreamsMembers(id, host) : former) is not StreamsMembers members)
        {
            reply(StreamsHeartbeat.Refusal(ErrorCode.GroupIdNotFound, Absence(id, former)));
            return;
        }
        if (members.Heartbeats.Refusal(beat) is { } refusal)
        {
            reply(refusal);
            return;
        }
        IReadOnlyList<GroupRecord> tombstones = isNew && former is { IsVoid: false } ? former.Delete() : [];
        var group = groups.FindOrAdd(id);
        group.Members = members;
        var changes = new GroupChanges(members.Apply);
        var response = members.Heartbeats.Apply(beat, changes);
        host.Write([.. tombstones, .. changes.Records], error => reply(error == ErrorCode.None
            ? response
            : StreamsHeartbeat.Refusal(error, "another broker coordinates the group now")));
        groups.Settle(group);
    }

    private static string Absence(string id, IGroupMembers? other) => other switch
    {
        null => $"there is no streams group '{id}'",
        ClassicMembers => $"'{id}' is a classic group; it becomes a streams group only after all its members "
            + "have left or their sessions have ended",
        _ => $"'{id}' is a {other.GroupType} group; use another application.id, or delete the group",
    };
}
