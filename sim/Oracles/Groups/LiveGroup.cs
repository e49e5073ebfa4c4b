using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Groups;

namespace Testbed.Sim.Oracles;

/// <summary>
/// A group's state in the coordinator's memory, in a form that can be compared with the log.
/// </summary>
/// <param name="Offsets">The committed offsets as records, sorted by key.</param>
/// <param name="Members">
/// The classic group's metadata record. Null during a rebalance, or if the group never had classic members.
/// </param>
/// <param name="Consumers">The KIP-848 group, or null for other group types.</param>
internal sealed record LiveGroup(
    IReadOnlyList<LoggedRecord> Offsets, LoggedRecord? Members, ConsumerGroup? Consumers)
{
    /// <summary>
    /// Whether a classic group is rebalancing. Its members then resend their subscriptions, so the
    /// coordinator does not know yet which topics they read.
    /// </summary>
    public bool IsRebalancing { get; private init; }

    /// <summary>The ids and subscribed topics of the members of a classic group.</summary>
    public IReadOnlyList<(string Id, IReadOnlyList<string> Topics)> Readers { get; private init; } = [];

    /// <summary>The streams group, or null for other group types.</summary>
    public StreamsGroup? Streams { get; private init; }

    /// <summary>The share group, or null for other group types.</summary>
    public ShareGroup? Share { get; private init; }

    /// <param name="group">Null when the coordinator knows no such group.</param>
    /// <param name="copies">Makes the copies of the records.</param>
    public static LiveGroup Of(Group? group, RecordCopies copies)
    {
        if (group is null)
        {
            return new LiveGroup([], null, null);
        }
        var offsets = group.Offsets.All
            .Select(one => copies.Of(OffsetRecords.Write(group.Id, one.Key, one.Value)))
            .OrderBy(static record => record.Name, StringComparer.Ordinal);
        var members = (group.Members as ClassicMembers)?.Group;
        var isSettled = IsSettled(members);
        return new LiveGroup(
            [.. offsets],
            isSettled ? copies.Of(ClassicRecords.Describe(members!)) : null,
            (group.Members as ConsumerMembers)?.Group)
        {
            IsRebalancing = members is { State: not ClassicState.Empty, Members.Count: > 0 } && !isSettled,
            Streams = (group.Members as StreamsMembers)?.Group,
            Share = (group.Members as ShareMembers)?.Group,
            Readers = members?.ProtocolType == Subscription.ProtocolType ? ReadersOf(members) : [],
        };
    }

    /// <summary>Whether the log must describe the group. A group that is new has no record yet.</summary>
    internal static bool IsSettled(ClassicGroup? group) => group is { State: ClassicState.Stable }
        or ({ State: ClassicState.Empty } and not { Generation: 0, Recorded: null });

    private static List<(string Id, IReadOnlyList<string> Topics)> ReadersOf(ClassicGroup group) =>
    [
        .. group.Members.Select(static member => (
            member.Id,
            (IReadOnlyList<string>)[
                .. member.Protocols.SelectMany(static one => Subscription.TopicsOf(one.Metadata) ?? []),
            ])),
    ];
}
