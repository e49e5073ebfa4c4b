using System;
using System.Runtime.InteropServices;
using Testbed.Foundation;

namespace Testbed.Models.Transactions;

/// <summary>
/// Serializes a state of the transaction model. All facts about one partition form one number. The numbers
/// are sorted, so that states that differ only in partition numbers are equal.
/// <code>
/// producer epochs | transactions | coordinator | markers | zombies | 8 bytes for each partition
/// </code>
/// </summary>
internal ref struct TxnEncoding(Span<byte> bytes, Span<ulong> partitions)
{
    private const int NumberBits = 4;

    private readonly Span<byte> _bytes = bytes;
    private readonly Span<ulong> _partitions = partitions;
    private int _size;

    public static int Encode(TxnModelState state, Span<byte> bytes)
    {
        Span<ulong> partitions = stackalloc ulong[state.Leaders.Length];
        for (var partition = 0; partition < partitions.Length; partition++)
        {
            partitions[partition] = Pack(state.Leaders[partition]);
        }
        var encoding = new TxnEncoding(bytes, partitions);
        encoding.AddProducers(state);
        encoding.Add(state.Coordinator);
        partitions.Sort();
        MemoryMarshal.AsBytes(partitions).CopyTo(bytes[encoding._size..]);
        return encoding._size + (partitions.Length * sizeof(ulong));
    }

    private static ulong Pack(ModelTxnLeader leader)
    {
        var packed = 0UL;
        ReadOnlySpan<uint> numbers =
        [
            (uint)(leader.Epoch + 1), (uint)leader.CoordinatorEpoch,
            leader.Confirmed.Bits, leader.Open.Bits, leader.Committed.Bits, leader.Aborted.Bits,
        ];
        foreach (var number in numbers)
        {
            Invariant.Assert(number < 1 << NumberBits);
            packed = (packed << NumberBits) | number;
        }
        return packed;
    }

    private void AddProducers(TxnModelState state)
    {
        foreach (var epoch in state.Epochs)
        {
            Add(epoch);
        }
        Add(state.Transactions.Length);
        foreach (var (producer, epoch, sent, requested, hasResponse, decided) in state.Transactions)
        {
            Add(producer, epoch, (int)requested, hasResponse ? 1 : 0, (int)decided);
            Add(sent);
        }
    }

    private void Add(ModelTxnCoordinator coordinator)
    {
        Add(coordinator.Epoch, coordinator.Markers.Length, coordinator.Zombies.Length);
        Add(coordinator.Unmarked);
        Add(coordinator.Durable);
        Add(coordinator.Pending ?? default(ModelTxnEntry) with { Epoch = -1 });
        foreach (var marker in coordinator.Markers)
        {
            Add(marker.CoordinatorEpoch);
            Add(marker.Decision);
        }
        foreach (var zombie in coordinator.Zombies)
        {
            Add(zombie);
        }
    }

    private void Add(ModelTxnEntry record)
    {
        Add((int)record.Status, record.Epoch, record.Cause);
        Add(record.Partitions);
    }

    /// <summary>Appends one bit to each partition. The multiplication throws above 64 bits.</summary>
    private readonly void Add(NumberSet members)
    {
        for (var partition = 0; partition < _partitions.Length; partition++)
        {
            _partitions[partition] = (_partitions[partition] * 2) + (members.Has(partition) ? 1UL : 0);
        }
    }

    private void Add(params ReadOnlySpan<int> numbers)
    {
        foreach (var number in numbers)
        {
            _bytes[_size++] = (byte)(number + 1);
        }
    }
}
