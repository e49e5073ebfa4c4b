using System.Collections.Generic;
using System.Linq;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>A StreamsGroupHeartbeat request with its sender.</summary>
internal sealed record StreamsHeartbeat(
    StreamsGroupHeartbeatRequest Request, string ClientId, string ClientHost)
{
    /// <summary>Version 1 has static members, task offsets and the status of missing tags.</summary>
    public short Version { get; init; }

    public bool IsJoining => Request.MemberEpoch == HeartbeatCommand.Joins;

    /// <summary>A member sends its topology only when it joins.</summary>
    public StreamsTopology? Topology { get; } = Request.Topology is { } sent
        ? StreamsTopology.Of(sent)
        : null;

    /// <summary>The tasks that the member reports as owned; null if they have not changed.</summary>
    public SortedSet<StreamsTask>? Owned => field ??=
        Request is { ActiveTasks: { } active, StandbyTasks: { } standby }
            ? [.. Read(active, isStandby: false), .. Read(standby, isStandby: true)]
            : null;

    public static StreamsGroupHeartbeatResponse Refusal(ErrorCode error, string message) =>
        new() { ErrorCode = error, ErrorMessage = ErrorText.Short(message) };

    private static IEnumerable<StreamsTask> Read(
        List<StreamsGroupHeartbeatRequestTaskIds> lists, bool isStandby) =>
        lists.SelectMany(it => StreamsTask.Of(it.SubtopologyId, it.Partitions, isStandby));
}
