using System.Collections.Immutable;

namespace Testbed.Node.Groups;

/// <summary>A group member in the input of an assignor.</summary>
/// <param name="Id">The member id.</param>
/// <param name="InstanceId">group.instance.id; null for a dynamic member.</param>
/// <param name="Subscription">An index into <see cref="AssignorInput.Subscriptions"/>.</param>
/// <param name="Target">The member's previous target assignment.</param>
public sealed record AssignorMember(
    string Id, string? InstanceId, int Subscription, ImmutableSortedSet<TopicIdPartition> Target);
