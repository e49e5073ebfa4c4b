using System;
using System.Buffers.Binary;
using System.Collections.Generic;

namespace Testbed.Log;

/// <summary>The entries of a <see cref="SyncJournal"/>, and whether some that were synced are gone.</summary>
/// <remarks>
/// <para>
/// A power cut may tear the last write, so an invalid entry normally is the end of the journal. But a flipped
/// bit in an earlier entry looks the same, and that entry's records were acknowledged.
/// </para>
/// <para>
/// The first entry is therefore a <i>header</i>, which says how far the journal is synced. It is written
/// again after each sync, and becomes durable with the next one. An invalid entry below that position is
/// damage. The header lies within one sector, so a power cut leaves an old header or a new one.
/// </para>
/// <para>
/// The header is an entry without batches, for a file that no directory has. Release 7 skips such an entry,
/// and its own journals have none.
/// </para>
/// </remarks>
/// <param name="Entries">The valid entries of the present generation, without the header.</param>
/// <param name="HasHeader">Whether the journal begins with a valid header.</param>
/// <param name="LacksSynced">Whether bytes that the header calls synced are invalid or missing.</param>
internal sealed record JournalContents(List<SyncJournalEntry> Entries, bool HasHeader, bool LacksSynced)
{
    private const string HeaderPath = ".synced";

    public static int HeaderBytes => SyncJournalEntry.SizeOf(HeaderPath, 0);

    public static byte[] Header(ulong generation, int syncedBytes)
    {
        var header = new byte[HeaderBytes];
        SyncJournalEntry.Format(header, HeaderPath, new(syncedBytes, SizeBytes: 0, Crc: 0), []);
        SyncJournalEntry.Seal(header, generation);
        return header;
    }

    public static JournalContents Of(ReadOnlyMemory<byte> journal)
    {
        var rest = journal;
        if (SyncJournalEntry.Take(ref rest, generation: null) is not { } first)
        {
            return new([], HasHeader: false, LacksSynced: false);
        }
        var hasHeader = first.Path == HeaderPath;
        var (syncedBytes, lacksSynced) = (hasHeader ? first.Previous.EndBytes : 0, false);
        List<SyncJournalEntry> entries = hasHeader ? [] : [first];
        do
        {
            while (SyncJournalEntry.Take(ref rest, first.Generation) is { } entry)
            {
                entries.Add(entry);
            }
            if (journal.Length - rest.Length >= syncedBytes)
            {
                break;
            }
            lacksSynced = true;
        }
        while (TrySkipDamage(ref rest, first.Generation));
        return new(entries, hasHeader, lacksSynced);
    }

    /// <summary>Moves to where the next entry may begin, because other segments can still use it.</summary>
    private static bool TrySkipDamage(ref ReadOnlyMemory<byte> rest, ulong generation)
    {
        const int From = SyncJournalEntry.GenerationPosition + 1;
        Span<byte> wanted = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(wanted, generation);
        var found = rest.Length < From ? -1 : rest.Span[From..].IndexOf(wanted);
        rest = rest[(found + 1)..];
        return found >= 0;
    }
}
