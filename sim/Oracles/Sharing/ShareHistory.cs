using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>The committed states of one share partition, and the leaders that have loaded it.</summary>
internal sealed class ShareHistory
{
    private readonly List<Instant> _replacedAt = [];    // for each state but the latest

    /// <summary>The oldest first. Null means no state.</summary>
    public List<StoredShare?> States { get; } = [null];

    public StoredShare? Latest => States[^1];

    /// <summary>The index of the state with which the last reset or deletion began.</summary>
    public int ResetAt { get; set; }

    /// <summary>The offset of the last snapshot in __share_group_state.</summary>
    public Offset SnapshotAt { get; set; }

    /// <summary>
    /// The texts of the states that coordinators have decided since the last committed one.
    /// </summary>
    public List<string> Decided { get; } = [];

    /// <summary>The states that coordinators have reported for ReadShareGroupStateSummary.</summary>
    public List<StoredShare?> Summaries { get; } = [];

    public List<LockLedger> Ledgers { get; } = [];

    public void Add(StoredShare? state, Instant now)
    {
        States.Add(state);
        _replacedAt.Add(now);
    }

    /// <summary>Returns the states that were the latest at some time from the given one on.</summary>
    public IEnumerable<StoredShare?> Since(Instant time) =>
        States.Skip(_replacedAt.FindLastIndex(it => it < time) + 1);
}
