using System;
using System.Buffers.Binary;
using System.Collections.Immutable;
using Testbed.Models.Checking;

namespace Testbed.Models.Groups;

/// <summary>
/// Serializes a group state independently of how members and partitions are numbered. This is safe because no
/// rule of the models depends on these numbers. Members and partitions are each sorted by their encoded
/// state. Equal members are put in the order that gives the smallest encoding of the partitions.
/// </summary>
internal sealed class GroupEncoding(int members, int partitions)
{
    private readonly ImmutableArray<ImmutableArray<int>> _orders = Permutations.Of(members);
    private readonly ulong[] _columns = new ulong[partitions];
    private readonly ulong[] _smallest = new ulong[partitions];

    /// <summary>
    /// Each member's encoded state, without partitions. Fill it before calling <see cref="Write"/>.
    /// </summary>
    public ulong[] Members { get; } = new ulong[members];

    /// <param name="column">Encodes the state of one partition, with the members in the given order.</param>
    /// <param name="bytes">The destination buffer.</param>
    public int Write(Func<int, ImmutableArray<int>, ulong> column, Span<byte> bytes)
    {
        ImmutableArray<int> first = default;
        foreach (var order in _orders)
        {
            if (!IsRising(order))
            {
                continue;
            }
            for (var partition = 0; partition < _columns.Length; partition++)
            {
                _columns[partition] = column(partition, order);
            }
            _columns.AsSpan().Sort();
            if (first.IsDefault || _columns.AsSpan().SequenceCompareTo(_smallest) < 0)
            {
                _columns.CopyTo(_smallest, 0);
            }
            first = first.IsDefault ? order : first;
        }
        var size = 0;
        foreach (var member in first)
        {
            size += WriteOne(Members[member], bytes[size..]);
        }
        foreach (var known in _smallest)
        {
            size += WriteOne(known, bytes[size..]);
        }
        return size;
    }

    private static int WriteOne(ulong bits, Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt64BigEndian(bytes, bits);
        return sizeof(ulong);
    }

    /// <summary>Returns the member's 1-based position in the order, or 0 for member -1 (none).</summary>
    public static ulong PositionOf(int member, ImmutableArray<int> order) =>
        (ulong)(order.IndexOf(member) + 1);

    private bool IsRising(ImmutableArray<int> order)
    {
        for (var position = 1; position < order.Length; position++)
        {
            if (Members[order[position - 1]] > Members[order[position]])
            {
                return false;
            }
        }
        return true;
    }
}
