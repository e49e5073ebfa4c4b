using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>Tracks the session timeouts and rebalance timeouts of a consumer group's members.</summary>
internal sealed class ConsumerSessions
{
    private readonly SortedDictionary<string, Instant> _heardBy = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Instant> _doneBy = new(StringComparer.Ordinal);

    /// <summary>The earliest deadline, or <see cref="Instant.Never"/> if there is none.</summary>
    public Instant NextDeadline =>
        _heardBy.Values.Concat(_doneBy.Values).DefaultIfEmpty(Instant.Never).Min();

    /// <summary>Sets the time at which the member's session expires.</summary>
    public void Renew(string memberId, Instant heardBy) => _heardBy[memberId] = heardBy;

    /// <summary>
    /// Sets the deadline for the member to revoke partitions, rejoin or sync. An existing deadline is not
    /// extended.
    /// </summary>
    public void Await(string memberId, Instant doneBy) => _doneBy.TryAdd(memberId, doneBy);

    /// <summary>Cancels the member's rebalance timeout.</summary>
    public void OnDone(string memberId) => _doneBy.Remove(memberId);

    public void Forget(string memberId)
    {
        _heardBy.Remove(memberId);
        _doneBy.Remove(memberId);
    }

    /// <summary>Returns the members whose session timeout or rebalance timeout has expired.</summary>
    public IReadOnlyCollection<string> Late(Instant now) => new SortedSet<string>(
        _heardBy.Concat(_doneBy).Where(one => one.Value <= now).Select(static one => one.Key),
        StringComparer.Ordinal);
}
