using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Groups;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>A member of a <see cref="ModelGroup"/>, with either protocol.</summary>
internal sealed class ModelMember(string id, MemberProfile profile)
{
    public string Id { get; set; } = id;

    public MemberProfile Profile { get; set; } = profile;

    /// <summary>The names and metadata from JoinGroup; empty for a member that uses KIP-848.</summary>
    public IReadOnlyList<MemberProtocol> Protocols { get; set; } = [];

    public bool IsClassic => Protocols.Count > 0;

    /// <summary>The assignment from the leader of a classic group.</summary>
    public ReadOnlyMemory<byte> Share { get; set; }

    public ExpectedReply? Joining { get; set; }

    public ExpectedReply? Syncing { get; set; }

    /// <summary>The subscribed names in a consumer group, sorted.</summary>
    public IReadOnlyList<string> Topics { get; set; } = [];

    public MemberAssignment Has { get; set; } = MemberAssignment.None;

    public ImmutableSortedSet<TopicIdPartition> Target { get; set; } = [];

    public Instant SessionEnd { get; set; } = Instant.Never;

    /// <summary>When the member must have synced, revoked its partitions, or rejoined.</summary>
    public Instant DutyEnd { get; set; } = Instant.Never;

    /// <summary>When the member is evicted. A member that waits for a response cannot be late.</summary>
    public Instant Deadline =>
        (Joining ?? Syncing) is null ? Instant.Min(SessionEnd, DutyEnd) : Instant.Never;

    public IEnumerable<TopicIdPartition> Owned => Has.Assigned.Keys.Concat(Has.Revoking.Keys);

    /// <summary>The metadata of the preferred protocol; null unless it is a consumer's.</summary>
    public ConsumerProtocolSubscription? Subscription =>
        IsClassic ? VersionPrefix.ReadOrNull<ConsumerProtocolSubscription>(Protocols[0].Metadata) : null;

    /// <summary>The parsed <see cref="Share"/>; null unless it has partitions and nothing else.</summary>
    public ConsumerProtocolAssignment? PlainShare => Share.IsEmpty ? new()
        : VersionPrefix.ReadOrNull<ConsumerProtocolAssignment>(Share) is { UserData: not { Length: > 0 } } it
            ? it
            : null;

    public static ModelMember Of(ClassicMember live) =>
        new(live.Id, new(live.InstanceId, live.ClientId, live.ClientHost, live.RebalanceTimeoutMs)
        {
            SessionMs = live.SessionTimeoutMs,
        })
        {
            Protocols = live.Protocols,
            Share = live.Assignment,
        };

    public static ModelMember Of(ConsumerMember live, ConsumerGroup group) =>
        new(live.Id, new(live.InstanceId, live.ClientId, live.ClientHost, live.RebalanceTimeoutMs)
        {
            SessionMs = live.Classic?.SessionTimeoutMs,
            Rack = live.RackId,
            Pattern = live.Pattern,
            Assignor = live.Assignor,
        })
        {
            Protocols = live.Classic?.Protocols ?? [],
            Topics = live.Topics,
            Has = group.AssignmentOf(live.Id),
            Target = group.TargetOf(live.Id),
        };

    public static ModelMember Of(JoinGroupRequest join, List<MemberProtocol> protocols, ExpectedReply reply)
    {
        var rebalanceMs = reply.Version == 0 ? join.SessionTimeoutMs : join.RebalanceTimeoutMs;
        var profile = new MemberProfile(join.GroupInstanceId, reply.ClientId, reply.Host, rebalanceMs);
        return new(
            join.MemberId, profile with { SessionMs = join.SessionTimeoutMs }) { Protocols = protocols };
    }

    public static string Hex(ReadOnlyMemory<byte> bytes) => Convert.ToHexString(bytes.Span);

    public bool Offers(string protocol) => Protocols.Any(one => one.Name == protocol);

    public string MetadataOf(string? protocol) =>
        Hex(Protocols.FirstOrDefault(one => one.Name == protocol).Metadata);

    public bool HasProtocolsOf(ModelMember other) => Protocols.Count == other.Protocols.Count
        && Protocols.Zip(other.Protocols).All(static pair => pair.First.Name == pair.Second.Name
            && pair.First.Metadata.Span.SequenceEqual(pair.Second.Metadata.Span));

    /// <summary>Takes the topics and the rack from the classic metadata, as a consumer group does.</summary>
    public void ReadSubscription()
    {
        Topics = [.. Subscription!.Topics.Distinct().Order(StringComparer.Ordinal)];
        Profile = Profile with { Rack = Subscription.RackId };
    }

    public bool IsSameAs(ModelMember live) =>
        Profile == live.Profile
        && HasProtocolsOf(live)
        && Share.Span.SequenceEqual(live.Share.Span)
        && Topics.SequenceEqual(live.Topics)
        && Target.SequenceEqual(live.Target)
        && (Has with { Assigned = live.Has.Assigned, Revoking = live.Has.Revoking }) == live.Has
        && Has.Assigned.SequenceEqual(live.Has.Assigned)
        && Has.Revoking.SequenceEqual(live.Has.Revoking);

    /// <summary>Expects this error for the JoinGroup and SyncGroup requests that still wait.</summary>
    public void Dismiss(ErrorCode error)
    {
        Joining?.Expect(error);
        Syncing?.Expect(error);
        (Joining, Syncing) = (null, null);
    }

    public override string ToString() =>
        $"{Id} {Profile} [{string.Join(' ', Protocols.Select(static it => (it.Name, Hex(it.Metadata))))}] "
        + $"share {Hex(Share)} topics [{string.Join(' ', Topics)}] {Has.State} in epoch {Has.Epoch} after "
        + $"{Has.PreviousEpoch} with [{string.Join(' ', Has.Assigned)}] revoking "
        + $"[{string.Join(' ', Has.Revoking)}] target [{string.Join(' ', Target)}]";
}

/// <summary>A member's description of itself.</summary>
internal sealed record MemberProfile(string? Instance, string ClientId, string Host, int RebalanceMs)
{
    /// <summary>Null if the group's consumer.session.timeout.ms applies.</summary>
    public int? SessionMs { get; init; }

    public string? Rack { get; init; }

    public string Pattern { get; init; } = "";

    public string? Assignor { get; init; }
}
