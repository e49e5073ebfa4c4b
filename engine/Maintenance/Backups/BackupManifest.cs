using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text;
using Testbed.Foundation;

namespace Testbed.Maintenance.Backups;

/// <summary>Lists the objects of one backup. Backups share the objects that they have in common.</summary>
/// <remarks>
/// It is stored as text. Each partition is followed by its pieces, and the last line has the checksum:
/// <code>
///   testbed-backup 1 CLUSTER TIME METADATA-SIZE METADATA-CRC
///   partition TOPIC-ID NUMBER TOPIC START END LAST-BATCH-CRC
///   piece BASE END SIZE CRC
///   crc CRC
/// </code>
/// </remarks>
/// <param name="ClusterId">The cluster that was backed up.</param>
/// <param name="TimeMs">The time of the cut.</param>
/// <param name="Metadata">The snapshot of the metadata.</param>
/// <param name="Partitions">The records.</param>
internal sealed record BackupManifest(
    string ClusterId, long TimeMs, BackupObject Metadata, IReadOnlyList<SavedPartition> Partitions)
{
    private const string Format = "testbed-backup";
    private const string Version = "1";

    /// <summary>The backup's name, such as 20270106T063000.123Z.</summary>
    public string Id => DateTimeOffset.FromUnixTimeMilliseconds(TimeMs)
        .ToString("yyyyMMdd'T'HHmmss.fff'Z'", CultureInfo.InvariantCulture);

    public IEnumerable<BackupObject> Objects =>
        Partitions.SelectMany(static it => it.Objects).Prepend(Metadata);

    public static BackupObject MetadataOf(int sizeBytes, uint crc) =>
        new($"metadata/{sizeBytes}-{crc:x8}.checkpoint", sizeBytes, crc);

    /// <summary>Returns null if the text is damaged, or of a later release.</summary>
    public static BackupManifest? TryParse(byte[] bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        var body = text[..(text.TrimEnd('\n').LastIndexOf('\n') + 1)];
        var lines =
            body.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(static it => it.Split(' '));
        if (text != Sealed(body)
            || lines.FirstOrDefault() is not [Format, Version, var cluster, var time, var size, var crc])
        {
            return null;
        }
        var partitions = new List<SavedPartition>();
        foreach (var line in lines.Skip(1))
        {
            if (line[0] == "piece")
            {
                partitions[^1].Pieces.Add(
                    new(Number(line[1]), Number(line[2]), (int)Number(line[3]), (uint)Number(line[4])));
            }
            else if (Uuid.TryParse(line[1], out var topic))
            {
                partitions.Add(new(topic, new(line[3], (int)Number(line[2])))
                {
                    Start = Number(line[4]),
                    End = Number(line[5]),
                    LastCrc = (uint)Number(line[6]),
                });
            }
        }
        return new(cluster, Number(time), MetadataOf((int)Number(size), (uint)Number(crc)), partitions);
    }

    public byte[] Write()
    {
        var culture = CultureInfo.InvariantCulture;
        var text = new StringBuilder();
        text.Append(
            culture, $"{Format} {Version} {ClusterId} {TimeMs} {Metadata.SizeBytes} {Metadata.Crc}\n");
        foreach (var it in Partitions)
        {
            text.Append(culture, $"partition {it.TopicId} {it.Name.Partition} {it.Name.Topic} {it.Start} ");
            text.Append(culture, $"{it.End} {it.LastCrc}\n");
            foreach (var piece in it.Pieces)
            {
                text.Append(culture, $"piece {piece.Base} {piece.End} {piece.SizeBytes} {piece.Crc}\n");
            }
        }
        return Encoding.UTF8.GetBytes(Sealed(text.ToString()));
    }

    private static string Sealed(string body) => $"{body}crc {Crc32C.Of(Encoding.UTF8.GetBytes(body))}\n";

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}

/// <summary>An object of a backup. Its key follows from its content, so it never changes.</summary>
internal sealed record BackupObject(string Key, int SizeBytes, uint Crc);
