using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The index of a remote segment. It divides the segment into blocks of whole batches, and lists each aborted
/// transaction that overlaps the segment. A fetch therefore needs no other segment. The manifest has the
/// checksum of these bytes.
/// <code>
/// big-endian
///   0   4  number of blocks
///   4  28  for each block: end offset (8), largest timestamp (8), position (4), size (4), CRC-32C (4)
///      34  for each aborted transaction: an entry as in a `.txnindex` file
/// </code>
/// </summary>
internal readonly struct BlockIndex(ReadOnlyMemory<byte> bytes)
{
    private const int BlockBytes = 28;

    public int Count => BinaryPrimitives.ReadInt32BigEndian(bytes.Span);

    public SegmentBlock this[int index]
    {
        get
        {
            var entry = bytes.Span[(sizeof(int) + (index * BlockBytes))..];
            return new SegmentBlock(
                new Offset(BinaryPrimitives.ReadInt64BigEndian(entry)),
                BinaryPrimitives.ReadInt64BigEndian(entry[8..]),
                BinaryPrimitives.ReadInt32BigEndian(entry[16..]),
                BinaryPrimitives.ReadInt32BigEndian(entry[20..]),
                BinaryPrimitives.ReadUInt32BigEndian(entry[24..]));
        }
    }

    public static byte[] Format(IReadOnlyList<SegmentBlock> blocks, IReadOnlyList<AbortedTransaction> aborted)
    {
        var transactions = new AbortedTransactionIndex();
        foreach (var transaction in aborted)
        {
            transactions.Add(transaction);
        }
        var blocksEnd = sizeof(int) + (blocks.Count * BlockBytes);
        var all = new byte[blocksEnd + transactions.Bytes.Length];
        BinaryPrimitives.WriteInt32BigEndian(all, blocks.Count);
        for (var i = 0; i < blocks.Count; i++)
        {
            var entry = all.AsSpan(sizeof(int) + (i * BlockBytes));
            BinaryPrimitives.WriteInt64BigEndian(entry, blocks[i].End.Value);
            BinaryPrimitives.WriteInt64BigEndian(entry[8..], blocks[i].MaxTimestampMs);
            BinaryPrimitives.WriteInt32BigEndian(entry[16..], blocks[i].Position);
            BinaryPrimitives.WriteInt32BigEndian(entry[20..], blocks[i].SizeBytes);
            BinaryPrimitives.WriteUInt32BigEndian(entry[24..], blocks[i].Crc);
        }
        transactions.Bytes.CopyTo(all.AsMemory(blocksEnd));
        return all;
    }

    /// <summary>Returns the index of the first block that ends above the offset, or their count.</summary>
    public int IndexOf(Offset offset) =>
        Bisection.CountWith(Count, (Index: this, offset), static (x, i) => x.Index[i].End <= x.offset);

    /// <summary>Returns the aborted transactions that overlap the offsets [from, end).</summary>
    public List<AbortedTransaction> AbortedIn(Offset from, Offset end)
    {
        var found = new List<AbortedTransaction>();
        var entries = bytes.Span[(sizeof(int) + (Count * BlockBytes))..];
        for (; !entries.IsEmpty; entries = entries[AbortedTransactionIndex.EntryBytes..])
        {
            var aborted = AbortedTransactionIndex.Read(entries);
            if (aborted.Last >= from && aborted.First < end)
            {
                found.Add(aborted);
            }
        }
        return found;
    }
}

/// <summary>
/// Consecutive batches of a remote segment, which are downloaded together. The checksum also covers their
/// offsets and leader epochs, which a batch's own checksum does not.
/// </summary>
internal readonly record struct SegmentBlock(
    Offset End, long MaxTimestampMs, int Position, int SizeBytes, uint Crc);
