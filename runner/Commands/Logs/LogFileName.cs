using System;
using System.Globalization;
using System.IO;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Runner.Commands.Logs;

/// <summary>The parsed name of a file in a log directory.</summary>
/// <param name="Name">The file name without the directory.</param>
/// <param name="Kind">The file type.</param>
/// <param name="Offset">The offset in the name; 0 if the name has none.</param>
internal readonly record struct LogFileName(string Name, LogFileKind Kind, Offset Offset)
{
    private const int OffsetDigits = 20;

    /// <summary>
    /// The highest base offset to which a 32-bit relative offset can be added without overflow.
    /// </summary>
    private const long OffsetMax = long.MaxValue - int.MaxValue - 1;

    private static readonly string[] LeftoverSuffixes = [".deleted", ".cleaned", ".swap", ".part", ".tmp"];

    private static readonly string[] TextNames =
    [
        "partition.metadata", "quorum-state", "meta.properties", ".kafka_cleanshutdown", ".tiered-storage",
        ".tiered-origin", ".repairs", ".scrub-position",
    ];

    /// <summary>The 20 offset digits of the name, which all files of a segment share.</summary>
    public string Stem => Name[..OffsetDigits];

    public static LogFileName Of(string path)
    {
        var name = Path.GetFileName(path);
        if (Array.Exists(LeftoverSuffixes, name.EndsWith))
        {
            return new LogFileName(name, LogFileKind.Leftover, Offset.Zero);
        }
        return OffsetOf(name) is { } offset
            ? new LogFileName(name, KindOfSuffix(name[OffsetDigits..]), offset)
            : new LogFileName(name, KindOfWhole(name), Offset.Zero);
    }

    /// <summary>Parses the name without its temporary suffix, such as .swap or .deleted.</summary>
    public static LogFileName Settled(string path)
    {
        var suffix = Array.Find(LeftoverSuffixes, Path.GetFileName(path).EndsWith);
        return Of(suffix is null ? path : path[..^suffix.Length]);
    }

    private static Offset? OffsetOf(string name) =>
        name.Length > OffsetDigits
        && long.TryParse(
            name.AsSpan(0, OffsetDigits), NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
        && offset <= OffsetMax
            ? new Offset(offset)
            : null;

    private static LogFileKind KindOfSuffix(string suffix) => suffix switch
    {
        ".log" => LogFileKind.Segment,
        ".index" => LogFileKind.OffsetIndex,
        ".timeindex" => LogFileKind.TimeIndex,
        ".txnindex" => LogFileKind.AbortedTransactions,
        ".snapshot" => LogFileKind.ProducerSnapshot,
        _ when suffix.EndsWith(".checkpoint", StringComparison.Ordinal) => LogFileKind.MetadataSnapshot,
        _ when suffix.EndsWith(DroppedRecords.Suffix, StringComparison.Ordinal) => LogFileKind.DroppedRecords,
        _ => LogFileKind.Unknown,
    };

    private static LogFileKind KindOfWhole(string name) => name switch
    {
        LeaderEpochCheckpoint.FileName => LogFileKind.LeaderEpochs,
        "bootstrap.checkpoint" => LogFileKind.MetadataSnapshot,
        _ when name.EndsWith("-offset-checkpoint", StringComparison.Ordinal) => LogFileKind.OffsetCheckpoint,
        _ when Array.IndexOf(TextNames, name) >= 0 => LogFileKind.Text,
        _ => LogFileKind.Unknown,
    };
}
