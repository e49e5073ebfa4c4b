using System;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Checking;

namespace Testbed.Models.Quorum;

/// <summary>
/// Serializes a state of the Raft model independently of node ids. No rule depends on an id, so states that
/// differ only in ids behave the same. The nodes' local states come first, sorted, followed by the votes and
/// fetch offsets that refer to other nodes. Nodes with equal local states are put in the order that gives the
/// smallest bytes.
/// </summary>
internal sealed class QuorumEncoding(int voters)
{
    private const int NodeSizeMax = 256;

    private readonly ImmutableArray<ImmutableArray<int>> _orders = Permutations.Of(voters);
    private readonly byte[][] _nodes =
        [.. Enumerable.Range(0, voters).Select(static _ => new byte[NodeSizeMax])];
    private readonly int[] _sizes = new int[voters];
    private readonly int[] _order = new int[voters];      // the node at each position
    private readonly int[] _positions = new int[voters];     // the position of each node
    private readonly byte[] _relations = new byte[voters * (voters + 2)];

    public int Encode(QuorumState state, Span<byte> bytes)
    {
        var hasEquals = SortNodes(state);
        var size = WriteNodes(bytes);
        var relations = bytes.Slice(size, _relations.Length);
        WriteRelations(state, relations);
        foreach (var order in hasEquals ? _orders : [])
        {
            order.CopyTo(_order);
            if (IsRising())
            {
                WriteRelations(state, _relations);
                if (_relations.AsSpan().SequenceCompareTo(relations) < 0)
                {
                    _relations.CopyTo(relations);
                }
            }
        }
        size += relations.Length;
        size += Write(state.Committed, bytes[size..]);
        bytes[size++] = (byte)(state.CommittedIn.Value + 1);
        bytes[size++] = (byte)state.Crashes;
        return size;
    }

    /// <summary>Sorts the nodes by local state. Returns whether any two local states are equal.</summary>
    private bool SortNodes(QuorumState state)
    {
        var hasEquals = false;
        for (var node = 0; node < voters; node++)
        {
            _sizes[node] = Write(state.Nodes[node], _nodes[node]);
            var position = node;
            for (; position > 0 && Compare(_order[position - 1], node) is >= 0 and var difference; position--)
            {
                hasEquals |= difference == 0;
                _order[position] = _order[position - 1];
            }
            _order[position] = node;
        }
        return hasEquals;
    }

    private bool IsRising()
    {
        for (var position = 1; position < voters; position++)
        {
            if (Compare(_order[position - 1], _order[position]) > 0)
            {
                return false;
            }
        }
        return true;
    }

    private int Compare(int node, int other) => Node(node).SequenceCompareTo(Node(other));

    private ReadOnlySpan<byte> Node(int node) => _nodes[node].AsSpan(0, _sizes[node]);

    private int WriteNodes(Span<byte> bytes)
    {
        var size = 0;
        foreach (var node in _order)
        {
            Node(node).CopyTo(bytes[size..]);
            size += _sizes[node];
        }
        return size;
    }

    private static int Write(QuorumNode node, Span<byte> bytes)
    {
        bytes[0] = (byte)node.Role;
        bytes[1] = (byte)node.Epoch.Value;
        bytes[2] = (byte)node.Flushed.Value;
        bytes[3] = (byte)node.HighWatermark.Value;
        return 4 + Write(node.Log, bytes[4..]);
    }

    /// <summary>
    /// Writes the end offset and number of each epoch, newest first, and a terminating zero.
    /// </summary>
    private static int Write(QuorumModelLog log, Span<byte> bytes)
    {
        var size = 0;
        for (; log.End > Offset.Zero; log = log.Before)
        {
            bytes[size++] = (byte)log.End.Value;
            bytes[size++] = (byte)log.Epoch.Value;
        }
        bytes[size++] = 0;
        return size;
    }

    private void WriteRelations(QuorumState state, Span<byte> bytes)
    {
        for (var position = 0; position < voters; position++)
        {
            _positions[_order[position]] = position;
        }
        var size = 0;
        foreach (var number in _order)
        {
            var node = state.Nodes[number];
            bytes[size++] = PositionOf(node.Vote);
            bytes[size++] = PositionOf(node.VoteGiven);
            foreach (var other in _order)
            {
                bytes[size++] = node.Role == QuorumRole.Leader
                    ? (byte)node.Reported[other].Value
                    : (byte)((node.Votes.Bits >> other) & 1);
            }
        }
    }

    private byte PositionOf(NodeId node) =>
        node == NodeId.None ? byte.MaxValue : (byte)_positions[node.Value];
}
