using System;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Testbed.Foundation;
using Testbed.Models.Checking;
using Testbed.Models.Quorum;

namespace Testbed.Models.Replication;

/// <summary>
/// Serializes a state of the replication model independently of node ids, because no rule depends on an id.
/// Each node's local state is packed into one number, and nodes are sorted by it. Equal nodes are put in the
/// order that gives the smallest encoding of the leaders' ISRs and fetch offsets. The partition epoch is
/// reduced to whether a leader knows the latest one.
/// </summary>
internal sealed class ReplicationEncoding
{
    private const int Bits = 3;    // width of an offset or epoch
    private const int RelationsSize = ReplicationBounds.Replicas * (ReplicationBounds.Replicas + 3);

    private static readonly ImmutableArray<ImmutableArray<int>> Orders =
        Permutations.Of(ReplicationBounds.Replicas);

    private readonly ulong[] _nodes = new ulong[ReplicationBounds.Replicas];
    private readonly byte[] _smallest = new byte[RelationsSize];
    private readonly byte[] _relations = new byte[RelationsSize];

    public int Encode(ReplicationState state, Span<byte> bytes)
    {
        for (var i = 0; i < _nodes.Length; i++)
        {
            _nodes[i] = Own(state, new NodeId(i));
        }
        var isFirst = true;
        var size = 0;
        foreach (var order in Orders)
        {
            if (!IsRising(order))
            {
                continue;
            }
            WriteRelations(state, order);
            if (isFirst || _relations.AsSpan().SequenceCompareTo(_smallest) < 0)
            {
                _relations.CopyTo(_smallest, 0);
            }
            size = isFirst ? WriteNodes(order, bytes) : size;
            isFirst = false;
        }
        _smallest.CopyTo(bytes[size..]);
        size += _smallest.Length;
        BinaryPrimitives.WriteUInt32BigEndian(bytes[size..], (uint)Of(state.Committed));
        size += sizeof(uint);
        bytes[size++] = (byte)state.Partition.LeaderEpoch.Value;
        bytes[size++] = (byte)state.Crashes;
        return size;
    }

    private bool IsRising(ImmutableArray<int> order)
    {
        for (var position = 1; position < order.Length; position++)
        {
            if (_nodes[order[position - 1]] > _nodes[order[position]])
            {
                return false;
            }
        }
        return true;
    }

    private int WriteNodes(ImmutableArray<int> order, Span<byte> bytes)
    {
        var size = 0;
        foreach (var node in order)
        {
            BinaryPrimitives.WriteUInt64BigEndian(bytes[size..], _nodes[node]);
            size += sizeof(ulong);
        }
        return size;
    }

    private static ulong Own(ReplicationState state, NodeId id)
    {
        var (node, partition) = (state[id], state.Partition);
        var bits = node.Earlier is { } earlier ? (Of(earlier.Log) << Bits) + (ulong)earlier.Epoch.Value : 0;
        bits = (bits << (Bits * 7)) + Of(node.Log);
        bits = (bits << Bits) + (ulong)node.HighWatermark.Value;
        bits = (bits << Bits) + (ulong)node.Epoch.Value;
        bits = (bits << 1) + (partition.Leader == id ? 1UL : 0);
        bits = (bits << 1) + (partition.Isr.Has(id) ? 1UL : 0);
        bits = (bits << 1) + (partition.Eligible.Has(id) ? 1UL : 0);
        bits = (bits << 1) + (partition.Doubted.Has(id) ? 1UL : 0);
        bits = (bits << 1) + (partition.Lossy.Has(id) ? 1UL : 0);
        bits = (bits << 1) + (state.Fenced.Has(id) ? 1UL : 0);
        bits = (bits << 1) + (node.Leading is not null ? 1UL : 0);
        return (bits << 1) + (node.Leading?.Decision == partition.Decision ? 1UL : 0);
    }

    /// <summary>
    /// Packs the records' epochs, with the last record in the lowest bits. No record has epoch 0.
    /// </summary>
    private static ulong Of(QuorumModelLog log)
    {
        var (bits, position) = (0UL, 0);
        for (; log.End > Offset.Zero; log = log.Truncate(log.End - 1))
        {
            bits += (ulong)log.Epoch.Value << (Bits * position++);
        }
        Invariant.Assert(position <= 7);
        return bits;
    }

    private void WriteRelations(ReplicationState state, ImmutableArray<int> order)
    {
        var size = 0;
        foreach (var node in order)
        {
            var leading = state.Nodes[node].Leading;
            _relations[size++] = Positions(leading?.Isr ?? default, order);
            _relations[size++] = Positions(leading?.Proposed ?? default, order);
            _relations[size++] = Positions(leading?.Asked ?? default, order);
            foreach (var other in order)
            {
                _relations[size++] = (byte)((leading?.Fetched[other].Value ?? 0) + 1);
            }
        }
    }

    private static byte Positions(ReplicaSet set, ImmutableArray<int> order)
    {
        var bits = 0;
        foreach (var node in order)
        {
            bits = (bits << 1) + (set.Has(new NodeId(node)) ? 1 : 0);
        }
        return (byte)bits;
    }
}
