using System;
using System.Collections.Immutable;

namespace Testbed.Models.Groups;

/// <summary>
/// Serializes a state of the KIP-848 group model. States that differ only in how members or partitions are
/// numbered get the same bytes, so the model checker visits only one of them.
/// </summary>
internal sealed class ConsumerEncoding(GroupBounds bounds)
{
    // The width of an epoch, or of a member's position among the members sorted by their encoded state.
    private const int Bits = 4;

    private readonly GroupEncoding _encoding = new(bounds.Members, bounds.Partitions);

    public int Encode(ConsumerModelState state, Span<byte> bytes)
    {
        for (var member = 0; member < bounds.Members; member++)
        {
            _encoding.Members[member] = Known(state, member);
        }
        var size = _encoding.Write((partition, order) => Known(state, partition, order), bytes);
        bytes[size++] = (byte)(state.Sent?.Epoch + 1 ?? 0);
        foreach (var content in state.Log)
        {
            bytes[size++] = (byte)content.Epoch;
        }
        return size;
    }

    private static ulong Known(ConsumerModelState state, int member)
    {
        var bits = state.Sent?.Member == member ? 1UL : 0;
        bits = (bits << Bits) + (ulong)state.Clients[member].Epoch;
        foreach (var content in state.Log)
        {
            bits = (bits << Bits) + (ulong)content.Members[member].Epoch;
        }
        return bits;
    }

    private static ulong Known(ConsumerModelState state, int partition, ImmutableArray<int> order)
    {
        var bits = state.Sent?.Partition == partition ? 1UL : 0;
        foreach (var member in order)
        {
            bits = (bits << 1) + (state.Clients[member].Holds.Has(partition) ? 1UL : 0);
        }
        foreach (var content in state.Log)
        {
            bits = (bits << Bits) + GroupEncoding.PositionOf(content.Target[partition], order);
            foreach (var member in order)
            {
                bits = (bits << 1) + (content.Members[member].Assigned.Has(partition) ? 1UL : 0);
                bits = (bits << 1) + (content.Members[member].Revoking.Has(partition) ? 1UL : 0);
            }
        }
        return bits;
    }
}
