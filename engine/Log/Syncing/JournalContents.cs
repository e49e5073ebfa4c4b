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
/// The journal therefore begins with a <i>header</i> of two entries, each of which names the generation. The
/// second also says how far the journal is synced. It is written again after each sync, and becomes durable
/// with the next one. An invalid entry below that position is damage. A crash can tear only one of the two,
/// and the other one then leads to the records.
/// </para>
/// <para>
/// The header's entries have no batches, and are for a file that no directory has. Release 7 skips such
/// entries, and its own journals have none.
/// </para>
/// </remarks>
/// <param name="Entries">The valid entries of the present generation, without the header.</param>
/// <param name="HasHeader">Whether the journal begins with a valid header.</param>
/// <param name="LacksSynced">Whether bytes that the header calls synced are invalid or missing.</param>
internal sealed record JournalContents(List<SyncJournalEntry> Entries, bool HasHeader, bool LacksSynced)
{
    private const string HeaderPath = ".synced";

    /// <summary>The position of the entry that says how far the journal is synced.</summary>
    public static int NotePosition => SyncJournalEntry.SizeOf(HeaderPath, 0);

    public static int HeaderBytes => 2 * NotePosition;

    public static byte[] Header(ulong generation) => [.. Note(generation, 0), .. Note(generation, 0)];

    public static byte[] Note(ulong generation, int syncedBytes)
    {
        var note = new byte[NotePosition];
        SyncJournalEntry.Format(note, HeaderPath, new(syncedBytes, SizeBytes: 0, Crc: 0), []);
        SyncJournalEntry.Seal(note, generation);
        return note;
    }

    public static JournalContents Of(ReadOnlyMemory<byte> journal)
    {
        var (rest, second) = (journal, journal[int.Min(NotePosition, journal.Length)..]);
        var first = SyncJournalEntry.Take(ref rest, generation: null);
        var note = SyncJournalEntry.Take(ref second, first?.Generation);
        if ((first ?? note) is not { Generation: var generation, Path: var path })
        {
            return new([], HasHeader: false, LacksSynced: false);
        }
        var hasHeader = path == HeaderPath && journal.Length >= HeaderBytes;
        var (syncedBytes, lacksSynced) = (hasHeader ? note?.Previous.EndBytes ?? 0 : 0, false);
        var entries = new List<SyncJournalEntry>();
        rest = journal[(path == HeaderPath ? int.Min(HeaderBytes, journal.Length) : 0)..];
        do
        {
            while (SyncJournalEntry.Take(ref rest, generation) is { } entry)
            {
                entries.Add(entry);
            }
            if (journal.Length - rest.Length >= syncedBytes)
            {
                break;
            }
            lacksSynced = true;
        }
        while (TrySkipDamage(ref rest, generation));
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
