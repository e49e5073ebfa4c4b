using System.Numerics;
using Testbed.Foundation;

namespace Testbed.Models.Quorum;

/// <summary>A bit set of voter ids from 0 to 31.</summary>
public readonly record struct VoterSet(uint Bits)
{
    public int Count => BitOperations.PopCount(Bits);

    public bool Has(NodeId node) => ((Bits >> node.Value) & 1) != 0;

    public VoterSet With(NodeId node) => new(Bits | (1u << node.Value));
}
