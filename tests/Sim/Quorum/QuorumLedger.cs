using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Tests.Sim;

/// <summary>
/// Records all commits, acknowledgements and leaders across all nodes and incarnations. A violation of Raft's
/// promises fails an assertion, and with it the run.
/// </summary>
internal sealed class QuorumLedger
{
    private readonly SortedDictionary<long, ulong> _committed = [];     // by end: stands for all below
    private readonly SortedDictionary<int, Offset> _ends = [];          // of what is committed, by epoch
    private readonly SortedDictionary<int, NodeId> _leaders = [];       // by epoch
    private readonly HashSet<string> _names = [];                       // committed
    private int _made;

    public int AcknowledgedCount { get; private set; }

    public int LeadersCount => _leaders.Count;

    public Offset CommittedEnd => new(_committed.Count == 0 ? 0 : _committed.Keys.Last());

    public List<string> NewNames() => [$"r{++_made}", $"r{++_made}"];

    public int SnapshotsCount { get; private set; }

    public void OnCommitted(LeaderEpoch epoch, Offset end, List<string> names, ulong state)
    {
        var isSame = _committed.TryAdd(end.Value, state) || _committed[end.Value] == state;
        Invariant.Assert(isSame);
        _ends[epoch.Value] = Offset.Max(end, _ends.GetValueOrDefault(epoch.Value));
        _names.UnionWith(names);
    }

    /// <summary>A snapshot is the same as everything up to its end.</summary>
    public void OnSnapshot(Offset end, ulong state)
    {
        Invariant.Assert(_committed[end.Value] == state);
        SnapshotsCount++;
    }

    /// <summary>An epoch has one leader, which has been told all of the epochs before.</summary>
    public void OnLeader(LeaderEpoch epoch, NodeId node, Offset toldEnd)
    {
        var isFirst = _leaders.TryAdd(epoch.Value, node);
        Invariant.Assert(isFirst);
        Invariant.Assert(_ends.All(last => last.Key >= epoch.Value || last.Value <= toldEnd));
    }

    public void OnAcknowledged(List<string> names)
    {
        Invariant.Assert(names.All(_names.Contains));
        AcknowledgedCount += names.Count;
    }
}
