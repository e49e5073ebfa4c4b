using System;
using System.IO;
using System.Linq;
using Testbed.Log;

namespace Testbed.Runner.Commands.Logs;

/// <summary>
/// Checks that the segments have all records of a log directory's journal. After a power cut they may not,
/// and any other program that reads the directory would miss acknowledged records.
/// </summary>
internal static class JournalVerifier
{
    public static void Run(string directory, FindingList findings)
    {
        var path = Path.Combine(directory, SyncJournal.FileName);
        if (!File.Exists(path))
        {
            return;
        }
        var contents = JournalContents.Of(ChunkedFileReader.ReadWhole(path));
        if (contents.LacksSynced)
        {
            findings.Problem(SyncJournal.FileName, "is damaged, so this broker may lack its last records");
        }
        foreach (var entries in contents.Entries.GroupBy(static it => it.Path, StringComparer.Ordinal))
        {
            var segment = Path.Combine(directory, entries.Key);
            if (File.Exists(segment) && !HasAll(segment, [.. entries]))
            {
                findings.Problem(
                    SyncJournal.FileName,
                    $"has records that {entries.Key} lacks; start Testbed on this directory and stop it, "
                        + "before Kafka or another tool reads it");
            }
        }
    }

    private static bool HasAll(string segment, SyncJournalEntry[] entries)
    {
        using var reader = new ChunkedFileReader(segment);
        return entries.All(entry => entry.Previous.EndBytes + entry.Batches.Length <= reader.SizeBytes
            && reader.Window(entry.Previous.EndBytes, entry.Batches.Length).StartsWith(entry.Batches.Span));
    }
}
