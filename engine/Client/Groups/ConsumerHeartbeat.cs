using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Builds and sends a member's ConsumerGroupHeartbeat requests (KIP-848).</summary>
internal sealed class ConsumerHeartbeat(CoordinatorLink coordinator, GroupOptions options)
{
    private const short VersionMin = 1;        // client-generated member ids; Kafka 4.0
    private const int TimeoutMs = 5_000;       // after this, the coordinator is looked up again
    private const int LeaveEpoch = -1;         // the member epoch for leaving the group
    private const int StaticLeaveEpoch = -2;   // a static member leaves but keeps its partitions

    public IReadOnlyList<string> Topics { get; set; } = [];

    public string? Rack { get; set; }

    /// <summary>
    /// The partitions reported as owned. The coordinator does not give them to other members.
    /// </summary>
    public AssignedPartitions Owned { get; set; } = AssignedPartitions.None;

    /// <param name="member">The member that sends the heartbeat.</param>
    /// <param name="isWhole">
    /// True to send all fields and receive the full assignment; false if the member has no changes to report.
    /// </param>
    /// <param name="isObsolete">Returns true once the member has left.</param>
    public EngineTask<CoordinatorOutcome<ConsumerGroupHeartbeatResponse>> Send(
        GroupMember member, bool isWhole, Func<bool> isObsolete)
    {
        var request = From(member, member.Generation);
        if (isWhole)
        {
            request.RackId = Rack;
            request.RebalanceTimeoutMs = options.PollIntervalMaxMs;
            request.SubscribedTopicNames = [.. Topics];
            request.ServerAssignor = options.RemoteAssignor;
            request.TopicPartitions = Owned.Write();
        }
        return coordinator.Send<ConsumerGroupHeartbeatResponse>(
            request, new RequestOptions(TimeoutMs, VersionMin), isObsolete: isObsolete);
    }

    public EngineTask SendLeave(GroupMember member) =>
        coordinator.SendWithRetries<ConsumerGroupHeartbeatResponse>(
        From(member, member.InstanceId is null ? LeaveEpoch : StaticLeaveEpoch),
        new RequestOptions(GroupMembership.LeaveTimeoutMs, VersionMin),
        static response => response.ErrorCode);

    private ConsumerGroupHeartbeatRequest From(GroupMember member, int epoch) => new()
    {
        GroupId = coordinator.GroupId,
        MemberId = member.Id,
        MemberEpoch = epoch,
        InstanceId = member.InstanceId,
    };
}
