using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using static Testbed.Maintenance.Backups.BackupText;

namespace Testbed.Maintenance.Backups;

/// <summary>Writes and reads a <see cref="BackupManifest"/>.</summary>
/// <remarks>
/// Each partition is followed by its pieces. RANGE is KEY POSITION SIZE CRC. Release 7 has written version 1.
/// <code>
///   testbed-backup 2 TIME RANGE                     testbed-backup 1 CLUSTER TIME SIZE CRC
///   cluster CLUSTER
///   choice +TOPIC -TOPIC ...
///   directories ID ...
///   processes ID ...
///   setting TOPIC NAME VALUE
///   partition TOPIC-ID NUMBER TOPIC START END KIND  partition TOPIC-ID NUMBER TOPIC START END LAST-CRC
///   lacks REASON
///   piece BASE END FIRST-END LAST-CRC RANGE         piece BASE END SIZE CRC
/// </code>
/// </remarks>
internal static class BackupManifestText
{
    private const string Format = "testbed-backup";
    private const string Compacted = "compacted";
    private const int HeadLines = 5;

    public static byte[] Write(BackupManifest manifest) => BackupText.Write(
    [
        $"{Format} 2 {manifest.TimeMs} {TextOf(manifest.Metadata)}",
        $"cluster {manifest.ClusterId}",
        $"choice {manifest.Choice.Text}",
        $"directories{TextOf(manifest.Directories)}",
        $"processes{TextOf(manifest.Processes)}",
        .. manifest.Settings.Select(static it => $"setting {it.Topic} {it.Name} {OneLine(it.Value)}"),
        .. manifest.Partitions.SelectMany(LinesOf),
    ]);

    /// <summary>Returns null if the lines are those of a later release.</summary>
    public static BackupManifest? TryParse(IEnumerable<string[]> lines) => HeadOf(lines) switch
    {
        [[Format, "1", .. var cluster, var time, var size, var crc], ..] => new(
            string.Join(' ', cluster),
            Number(time),
            RangeOf([$"metadata/{size}-{Number(crc):x8}.checkpoint", "0", size, crc]),
            PartitionsOf(lines)),
        [[Format, "2", var time, .. var range], ["cluster", .. var cluster], ["choice", .. var choice],
            ["directories", .. var directories], ["processes", .. var processes]] =>
            new(string.Join(' ', cluster), Number(time), RangeOf(range), PartitionsOf(lines))
            {
                Choice = TopicChoice.Parse(choice),
                Directories = [.. directories.Select(IdOf)],
                Processes = [.. processes.Select(IdOf)],
                Settings =
                [
                    .. lines.Skip(HeadLines).TakeWhile(static it => it[0] == "setting")
                        .Select(static it => new InheritedSetting(it[1], it[2], string.Join(' ', it[3..]))),
                ],
            },
        _ => null,
    };

    private static List<string[]> HeadOf(IEnumerable<string[]> lines) => [.. lines.Take(HeadLines)];

    private static IEnumerable<string> LinesOf(SavedPartition saved)
    {
        yield return $"partition {saved.TopicId} {saved.Name.Partition} {saved.Name.Topic} {saved.Start} "
            + $"{saved.End} {(saved.IsCompacted ? Compacted : "plain")}";
        if (saved.Problem is { } problem)
        {
            yield return $"lacks {OneLine(problem)}";
        }
        foreach (var it in saved.Pieces)
        {
            yield return $"piece {it.Base} {it.End} {it.FirstEnd} {it.LastCrc} {TextOf(it.Range)}";
        }
    }

    private static List<SavedPartition> PartitionsOf(IEnumerable<string[]> lines)
    {
        var partitions = new List<SavedPartition>();
        foreach (var line in lines)
        {
            if (line is ["partition", var id, var number, var topic, var start, var end, var kind])
            {
                partitions.Add(new(IdOf(id), new(topic, (int)Number(number)))
                {
                    Start = Number(start),
                    End = Number(end),
                    IsCompacted = kind == Compacted,
                });
            }
            else if (line is ["lacks", .. var reason])
            {
                partitions[^1].Problem = string.Join(' ', reason);
            }
            else if (line is ["piece", ..])
            {
                partitions[^1].Pieces.Add(PieceOf(partitions[^1], line.AsSpan(1)));
            }
        }
        return partitions;
    }

    private static SavedPiece PieceOf(SavedPartition saved, ReadOnlySpan<string> words)
    {
        var (baseOffset, end) = (Number(words[0]), Number(words[1]));
        if (words is not [_, _, var size, var crc])
        {
            return new(baseOffset, end, Number(words[2]), (uint)Number(words[3]), RangeOf(words[4..]));
        }
        var name = $"{baseOffset:D20}-{end}-{Number(crc):x8}.log";
        var key = $"topics/{saved.TopicId}/{saved.Name.Partition}/{name}";
        return new(baseOffset, end, end, 0, RangeOf([key, "0", size, crc]));
    }

    private static string OneLine(string text) => text.Replace('\n', ' ');

    private static string TextOf(IReadOnlyList<Uuid> ids) => string.Concat(ids.Select(static it => $" {it}"));

    private static string TextOf(StoredRange it) => $"{it.Key} {it.Position} {it.SizeBytes} {it.Crc}";

    private static StoredRange RangeOf(ReadOnlySpan<string> words) =>
        new(words[0], (int)Number(words[1]), (int)Number(words[2]), (uint)Number(words[3]));

    private static Uuid IdOf(string word)
    {
        Invariant.Assert(Uuid.TryParse(word, out var id));
        return id;
    }
}
