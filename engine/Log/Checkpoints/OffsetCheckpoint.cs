using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Formats and parses Kafka's offset checkpoint files, which store one offset per partition.
/// <code>
/// 0                      version
/// 3                      number of lines that follow
/// topic partition offset
/// topic partition offset
/// #7-1a2b3c4d 0 0        the number of this write, and a checksum of that number and the entries
/// </code>
/// </summary>
/// <remarks>
/// Kafka's format has no checksum, so ours has the form of an entry for a topic that cannot exist. Kafka
/// ignores that entry, and leaves it out when it writes the file. A file without it is therefore Kafka's, and
/// a file with a wrong one is damaged.
/// </remarks>
internal static class OffsetCheckpoint
{
    public const string LogStartFile = "log-start-offset-checkpoint";
    public const string RecoveryPointFile = "recovery-point-offset-checkpoint";
    public const string HighWatermarkFile = "replication-offset-checkpoint";
    public const string CleanerFile = "cleaner-offset-checkpoint";

    // Stores the offset below which compaction, on any replica, may have left gaps. Kafka has no such file.
    public const string CopiedGapsFile = "copied-gaps-offset-checkpoint";
    private const string Version = "0";
    private const char ChecksumSign = '#';

    public static string Format(SortedDictionary<TopicPartition, Offset> offsets, long writeNumber = 0)
    {
        var entries = offsets.Select(static it => $"{it.Key.Topic} {it.Key.Partition} {it.Value.Value}");
        List<string> lines = [.. entries];
        lines.Add(ChecksumLine(writeNumber, lines));
        return $"{Version}\n{lines.Count}\n{string.Join('\n', lines)}\n";
    }

    /// <summary>Returns null if the text is malformed or has a wrong checksum.</summary>
    public static SortedDictionary<TopicPartition, Offset>? TryParse(string text) => TryRead(text)?.Offsets;

    /// <inheritdoc cref="TryParse"/>
    public static CheckpointContent? TryRead(string text)
    {
        var invariant = CultureInfo.InvariantCulture;
        if (text.Split('\n', StringSplitOptions.RemoveEmptyEntries) is not [Version, var size, .. var lines]
            || !int.TryParse(size, invariant, out var count)
            || lines.Length != count)
        {
            return null;
        }
        if (Array.FindIndex(lines, static line => line[0] == ChecksumSign) is not (>= 0 and var index))
        {
            return Entries(lines) is { } offsets ? new(offsets, WriteNumber: null) : null;
        }
        string[] entries = [.. lines[..index], .. lines[(index + 1)..]];
        return long.TryParse(lines[index][1..].Split('-')[0], NumberStyles.None, invariant, out var number)
            && lines[index] == ChecksumLine(number, entries)
            && Entries(entries) is { } verified
                ? new(verified, number)
                : null;
    }

    private static string ChecksumLine(long writeNumber, IEnumerable<string> entries)
    {
        var checksum = SealedText.SealOf(string.Join('\n', entries.Prepend($"{writeNumber}")));
        return $"{ChecksumSign}{writeNumber}-{checksum} 0 0";
    }

    private static SortedDictionary<TopicPartition, Offset>? Entries(string[] lines)
    {
        var invariant = CultureInfo.InvariantCulture;
        var offsets = new SortedDictionary<TopicPartition, Offset>();
        foreach (var line in lines)
        {
            var columns = line.Split(' ');
            if (columns.Length != 3
                || !int.TryParse(columns[1], NumberStyles.None, invariant, out var partition)
                || !long.TryParse(columns[2], NumberStyles.None, invariant, out var offset))
            {
                return null;
            }
            offsets[new TopicPartition(columns[0], partition)] = new Offset(offset);
        }
        return offsets;
    }
}

/// <summary>The content of an offset checkpoint file.</summary>
/// <param name="Offsets">The entries.</param>
/// <param name="WriteNumber">Rises with each write. Null if the file has no checksum.</param>
internal sealed record CheckpointContent(
    SortedDictionary<TopicPartition, Offset> Offsets, long? WriteNumber);
