using System;
using System.Collections.Immutable;

namespace Testbed.Models.Groups;

/// <summary>
/// Serializes a state of the classic group model. States that differ only in how members or partitions are
/// numbered get the same bytes, so the model checker visits only one of them.
/// </summary>
internal sealed class ClassicEncoding(GroupBounds bounds)
{
    // The width of a generation, of an offset commit's number, or of a partition's owner. An owner is stored
    // as its 1-based position among the members sorted by their encoded state; 0 means no owner.
    // The model numbers commits from 1 in send order and uses that number as the committed offset.
    private const int Bits = 3;

    private readonly GroupEncoding _encoding = new(bounds.Members, bounds.Partitions);

    public int Encode(ClassicModelState state, Span<byte> bytes)
    {
        for (var member = 0; member < bounds.Members; member++)
        {
            _encoding.Members[member] = Known(state, member);
        }
        var size = _encoding.Write((partition, order) => Known(state, partition, order), bytes);
        bytes[size++] = (byte)state.Phase;
        bytes[size++] = (byte)state.Generation;
        bytes[size++] = (byte)state.Commits;
        bytes[size++] = (byte)(state.Sent?.Epoch + 1 ?? 0);
        foreach (var content in state.Log)
        {
            bytes[size++] = (byte)content.Generation;
        }
        return size;
    }

    private ulong Known(ClassicModelState state, int member)
    {
        var bits = bounds.Instances.Has(member) ? 1UL : 0;
        bits = (bits << 1) + (state.Members.Has(member) ? 1UL : 0);
        bits = (bits << 1) + (state.Joined.Has(member) ? 1UL : 0);
        bits = (bits << 1) + (state.Sent?.Member == member ? 1UL : 0);
        bits = (bits << Bits) + (ulong)state.Clients[member].Generation;
        foreach (var content in state.Log)
        {
            bits = (bits << 1) + (content.Members.Has(member) ? 1UL : 0);
        }
        return bits;
    }

    private static ulong Known(ClassicModelState state, int partition, ImmutableArray<int> order)
    {
        var bits = state.Sent?.Partition == partition ? 1UL : 0;
        bits = (bits << Bits) + (ulong)state.Acknowledged[partition];
        foreach (var member in order)
        {
            bits = (bits << 1) + (state.Clients[member].Holds.Has(partition) ? 1UL : 0);
        }
        foreach (var content in state.Log)
        {
            bits = (bits << Bits) + GroupEncoding.PositionOf(content.Owners[partition], order);
            bits = (bits << Bits) + (ulong)content.Offsets[partition];
        }
        return bits;
    }
}
