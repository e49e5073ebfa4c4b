using System.Collections.Generic;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>The wait of a batch for one lock.</summary>
/// <param name="blockers">See <see cref="Blockers"/>.</param>
internal sealed class LockWait(IReadOnlyList<LockBlocker> blockers)
{
    /// <summary>The backends that hold the lock or are ahead in its queue.</summary>
    public IReadOnlyList<LockBlocker> Blockers { get; set; } = blockers;

    public bool HasTimers { get; set; }

    /// <summary>True if a blocker may have freed the lock.</summary>
    public bool MayBeOver => Blockers.Any(static one => one.Backend.EndedCount != one.EndedCount);

    /// <summary>Whether the wait depends on that backend, also through the waits of others.</summary>
    /// <param name="other">The backend.</param>
    /// <param name="throughQueues">Whether a place in a queue counts, or only a lock that is held.</param>
    public bool LeadsTo(PostgresBackend other, bool throughQueues)
    {
        HashSet<PostgresBackend> seen = [];
        var open = new Stack<LockBlocker>(Blockers);
        while (open.TryPop(out var next))
        {
            if ((next.HoldsLock || throughQueues) && seen.Add(next.Backend))
            {
                next.Backend.Wait?.Blockers.ToList().ForEach(open.Push);
            }
        }
        return seen.Contains(other);
    }
}

/// <summary>A backend that another one waits for.</summary>
/// <param name="Backend">The backend.</param>
/// <param name="EndedCount">Its <see cref="PostgresBackend.EndedCount"/> at that time.</param>
/// <param name="HoldsLock">False if it is only ahead in the lock's queue.</param>
internal sealed record LockBlocker(PostgresBackend Backend, int EndedCount, bool HoldsLock);
