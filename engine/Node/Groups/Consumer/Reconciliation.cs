using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;

namespace Testbed.Node.Groups;

/// <summary>
/// Reconciles a member's current assignment with its target assignment (KIP-848). The member first revokes
/// partitions, and then receives new partitions as their previous owners release them.
/// </summary>
/// <typeparam name="T">A partition, or a task of a streams group.</typeparam>
/// <param name="Epoch">The epoch of the target assignment.</param>
/// <param name="Target">The member's target assignment.</param>
/// <param name="Owned">The partitions that the member reports as owned; null if it did not send them.</param>
/// <param name="IsTaken">Tells whether another member must release a partition first.</param>
internal sealed record Reconciliation<T>(
    int Epoch,
    ImmutableSortedSet<T> Target,
    IReadOnlySet<T>? Owned,
    Func<T, bool> IsTaken)
    where T : struct
{
    /// <summary>Returns the member's next assignment, or the same object if nothing changes.</summary>
    public Holding<T> Next(Holding<T> now)
    {
        var isStillRevoking = StillHas(now.Revoking.Keys);
        var kept = now.Assigned.RemoveRange(now.Assigned.Keys.Where(one => !Target.Contains(one)));
        var revoked = now.Assigned.RemoveRange(kept.Keys);
        if (isStillRevoking || StillHas(revoked.Keys))
        {
            return revoked.Count == 0
                ? now
                : now with
                {
                    State = MemberState.UnrevokedPartitions,
                    Assigned = kept,
                    Revoking = isStillRevoking ? now.Revoking.AddRange(revoked) : revoked,
                };
        }
        var missing = Target.Except(kept.Keys);
        var free = missing.Where(one => !IsTaken(one)).ToList();
        var state = free.Count < missing.Count ? MemberState.UnreleasedPartitions : MemberState.Stable;
        var isSame = free.Count == 0 && revoked.Count == 0 && now.Revoking.Count == 0;
        return isSame && state == now.State && now.Epoch == Epoch
            ? now
            : now.In(Epoch) with
            {
                State = state,
                Assigned = kept.AddRange(free.Select(one => KeyValuePair.Create(one, Epoch))),
                Revoking = ImmutableSortedDictionary<T, int>.Empty,
            };
    }

    private bool StillHas(IEnumerable<T> partitions) =>
        partitions.Any(one => Owned is null || Owned.Contains(one));
}
