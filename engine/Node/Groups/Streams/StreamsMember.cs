using System.Collections.Generic;
using System.Linq;
using Testbed.Wire.Messages;

namespace Testbed.Node.Groups;

/// <summary>The immutable metadata of a member of a streams group. A member is one stream thread.</summary>
internal sealed record StreamsMember(string Id)
{
    /// <summary>The group.instance.id of a static member, with the number of its thread.</summary>
    public string? InstanceId { get; init; }

    public string? RackId { get; init; }

    public string ClientId { get; init; } = "";

    public string ClientHost { get; init; } = "";

    public int RebalanceTimeoutMs { get; init; }

    public int TopologyEpoch { get; init; }

    /// <summary>The threads of a process share a state directory, which holds one copy of a task.</summary>
    public string ProcessId { get; init; } = "";

    /// <summary>The application.server, at which the process serves interactive queries.</summary>
    public (string Host, ushort Port)? Endpoint { get; init; }

    public IReadOnlyList<(string Key, string Value)> Tags { get; init; } = [];

    /// <summary>Applies the fields that a heartbeat contains.</summary>
    public StreamsMember With(StreamsGroupHeartbeatRequest request) => this with
    {
        InstanceId = request.InstanceId ?? InstanceId,
        RackId = request.RackId ?? RackId,
        RebalanceTimeoutMs = request.RebalanceTimeoutMs < 0 ? RebalanceTimeoutMs : request.RebalanceTimeoutMs,
        TopologyEpoch = request.Topology?.Epoch ?? TopologyEpoch,
        ProcessId = request.ProcessId ?? ProcessId,
        Endpoint = request.UserEndpoint is { } endpoint ? (endpoint.Host, endpoint.Port) : Endpoint,
        Tags = request.ClientTags?.ConvertAll(static tag => (tag.Key, tag.Value)) ?? Tags,
    };

    /// <summary>A static member that differs only in other fields causes no new assignment.</summary>
    public bool IsPlacedLike(StreamsMember other) => Tags.SequenceEqual(other.Tags)
        && (ProcessId, RackId, TopologyEpoch) == (other.ProcessId, other.RackId, other.TopologyEpoch);

    public bool IsSameAs(StreamsMember other) =>
        Tags.SequenceEqual(other.Tags) && (this with { Tags = other.Tags }) == other;
}
