using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace Testbed.Node.Groups;

/// <summary>
/// The current assignment of a member, for the rules that consumer groups and streams groups share.
/// </summary>
/// <typeparam name="T">A partition or a task.</typeparam>
/// <param name="Epoch">The member epoch.</param>
/// <param name="PreviousEpoch">Kept because the response with the new epoch may be lost.</param>
/// <param name="State">How far the member has reconciled.</param>
/// <param name="Assigned">The assigned items, each with the epoch in which the member got it.</param>
/// <param name="Revoking">The items pending revocation, with the same epochs.</param>
internal sealed record Holding<T>(
    int Epoch,
    int PreviousEpoch,
    MemberState State,
    ImmutableSortedDictionary<T, int> Assigned,
    ImmutableSortedDictionary<T, int> Revoking)
    where T : struct
{
    /// <summary>Returns this assignment, moved to the given member epoch.</summary>
    public Holding<T> In(int epoch) =>
        epoch == Epoch ? this : this with { Epoch = epoch, PreviousEpoch = Epoch };

    /// <summary>
    /// Validates the epoch of a heartbeat. The previous epoch is accepted if the member owns only assigned
    /// items, because the member may have missed the last response.
    /// </summary>
    public bool Accepts(int epoch, SortedSet<T>? owned) =>
        epoch == Epoch
        || (epoch == PreviousEpoch && epoch < Epoch && owned is not null && owned.All(Assigned.ContainsKey));

    /// <summary>Whether the member may commit offsets of the item with an older epoch (KIP-1251).</summary>
    public bool HasOwnedSince(T item, int epoch) =>
        (Assigned.TryGetValue(item, out var since) || Revoking.TryGetValue(item, out since))
        && since <= epoch;
}
