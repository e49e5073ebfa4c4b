using System;
using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>Names this node's replica of a partition, whichever log it has at present.</summary>
internal readonly record struct ReplicaId(Uuid Topic, int Index) : IComparable<ReplicaId>
{
    public int CompareTo(ReplicaId other) => (Topic, Index).CompareTo((other.Topic, other.Index));
}
