using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>The committed states of one share partition, and the leaders that have loaded it.</summary>
internal sealed class ShareHistory
{
    /// <summary>The oldest first. Null means no state.</summary>
    public List<StoredShare?> States { get; } = [null];

    public StoredShare? Latest => States[^1];

    /// <summary>The index of the state with which the last reset or deletion began.</summary>
    public int ResetAt { get; set; }

    /// <summary>The offset of the last snapshot in __share_group_state.</summary>
    public Offset SnapshotAt { get; set; }

    /// <summary>The texts of the states that coordinators have decided, committed or not.</summary>
    public HashSet<string> Decided { get; } = [];

    public List<LockLedger> Ledgers { get; } = [];
}
