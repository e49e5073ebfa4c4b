using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Text;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The copy of one write to a segment, in the <see cref="SyncJournal"/>.</summary>
/// <remarks>
/// <code>
///  0  int32   size of the entry
///  4  uint32  CRC-32C of all that follows
///  8  uint64  generation: a random number, which changes when the journal begins again
/// 16  int32   position of the write in the segment
/// 20  int32   size of the batch before that position
/// 24  uint32  CRC field of that batch
/// 28  int32   length of the path
/// 32          path of the segment in the log directory, and then the batches
/// </code>
/// </remarks>
/// <param name="Generation">Tells the entry from older ones that the journal has not overwritten yet.</param>
/// <param name="Path">The segment's path in the log directory.</param>
/// <param name="Previous">The batch that the write follows.</param>
/// <param name="Batches">The written bytes.</param>
internal readonly record struct SyncJournalEntry(
    ulong Generation, string Path, PreviousBatch Previous, ReadOnlyMemory<byte> Batches)
{
    public const int GenerationPosition = 8;

    private const int CheckedFrom = 8;
    private const int HeaderBytes = 32;

    /// <summary>Returns the size of the entry for a write of so many bytes.</summary>
    public static int SizeOf(string path, int batchesBytes) =>
        HeaderBytes + Encoding.UTF8.GetByteCount(path) + batchesBytes;

    /// <summary>Fills <paramref name="entry"/>, which must have the size from <see cref="SizeOf"/>.</summary>
    public static void Format(
        Span<byte> entry, string path, in PreviousBatch previous, List<ReadOnlyMemory<byte>> batches)
    {
        var pathBytes = Encoding.UTF8.GetBytes(path, entry[HeaderBytes..]);
        var rest = entry[(HeaderBytes + pathBytes)..];
        foreach (var batch in batches)
        {
            batch.Span.CopyTo(rest);
            rest = rest[batch.Length..];
        }
        Invariant.Assert(rest.IsEmpty);
        BinaryPrimitives.WriteInt32BigEndian(entry, entry.Length);
        BinaryPrimitives.WriteInt32BigEndian(entry[16..], previous.EndBytes);
        BinaryPrimitives.WriteInt32BigEndian(entry[20..], previous.SizeBytes);
        BinaryPrimitives.WriteUInt32BigEndian(entry[24..], previous.Crc);
        BinaryPrimitives.WriteInt32BigEndian(entry[28..], pathBytes);
    }

    /// <summary>Completes an entry from <see cref="Format"/> once its generation is known.</summary>
    public static void Seal(Span<byte> entry, ulong generation)
    {
        BinaryPrimitives.WriteUInt64BigEndian(entry[GenerationPosition..], generation);
        BinaryPrimitives.WriteUInt32BigEndian(entry[4..], Crc32C.Of(entry[CheckedFrom..]));
    }

    /// <summary>
    /// Takes the first entry off <paramref name="journal"/>. Returns null at the end, at a torn write, or at
    /// an entry of another <paramref name="generation"/>, which is null for the file's first entry.
    /// </summary>
    public static SyncJournalEntry? Take(ref ReadOnlyMemory<byte> journal, ulong? generation)
    {
        var bytes = journal.Span;
        var sizeBytes = bytes.Length < HeaderBytes ? 0 : BinaryPrimitives.ReadInt32BigEndian(bytes);
        if (sizeBytes < HeaderBytes
            || sizeBytes > bytes.Length
            || (generation is { } expected && GenerationOf(bytes) != expected)
            || BinaryPrimitives.ReadUInt32BigEndian(bytes[4..]) != Crc32C.Of(bytes[CheckedFrom..sizeBytes]))
        {
            return null;
        }
        var previous = new PreviousBatch(
            EndBytes: BinaryPrimitives.ReadInt32BigEndian(bytes[16..]),
            SizeBytes: BinaryPrimitives.ReadInt32BigEndian(bytes[20..]),
            Crc: BinaryPrimitives.ReadUInt32BigEndian(bytes[24..]));
        var pathEnd = HeaderBytes + BinaryPrimitives.ReadInt32BigEndian(bytes[28..]);
        var entry = new SyncJournalEntry(
            GenerationOf(bytes),
            Encoding.UTF8.GetString(bytes[HeaderBytes..pathEnd]),
            previous,
            journal[pathEnd..sizeBytes]);
        journal = journal[sizeBytes..];
        return entry;
    }

    private static ulong GenerationOf(ReadOnlySpan<byte> entry) =>
        BinaryPrimitives.ReadUInt64BigEndian(entry[GenerationPosition..]);
}

/// <summary>
/// Identifies the batch that ends at the position <paramref name="EndBytes"/> of a segment.
/// </summary>
internal readonly record struct PreviousBatch(int EndBytes, int SizeBytes, uint Crc);
