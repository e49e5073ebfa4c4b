using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Tests.Sim;

/// <summary>
/// Listens to the quorum for one incarnation of a node and compares its view with all others.
/// </summary>
internal sealed class QuorumLife(QuorumLedger ledger, NodeId node) : IMetadataListener
{
    private Offset _end;
    private ulong _state = StableHash.Seed;    // of all that was told

    /// <summary>Everything told so far, as the one record of a snapshot.</summary>
    public IReadOnlyList<IMetadataRecord> Snapshot => [new FeatureLevelRecord { Name = $"{_state}" }];

    public bool IsLeading { get; private set; }

    public void OnCommitted(LeaderEpoch epoch, Offset end, IReadOnlyList<IMetadataRecord> records)
    {
        Invariant.Assert(end > _end);
        Invariant.Assert(records.Count == 0 || end == _end + records.Count);
        _end = end;
        var names = records.Cast<FeatureLevelRecord>().Select(static one => one.Name).ToList();
        _state = StableHash.Add(StableHash.Add(_state, epoch.Value), string.Join(' ', names));
        ledger.OnCommitted(epoch, end, names, _state);
    }

    public void OnSnapshot(Offset end, IReadOnlyList<IMetadataRecord> records)
    {
        Invariant.Assert(end > _end);
        _end = end;
        _state = ulong.Parse(((FeatureLevelRecord)records.Single()).Name);
        ledger.OnSnapshot(end, _state);
    }

    public void OnLeader(LeaderEpoch epoch, NodeId leader)
    {
        IsLeading = leader == node;
        if (IsLeading)
        {
            ledger.OnLeader(epoch, node, _end);
        }
    }

    public void OnFailed(string reason) => throw new InvariantException(reason);
}
