using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Restore;

/// <summary>Prints the topics of a store, and the result of a restore.</summary>
internal sealed class RestorePrinter(Output output, bool isJson)
{
    public void List(List<StoredTopic> topics)
    {
        foreach (var partition in topics.SelectMany(static it => it.Partitions))
        {
            Warn(partition.Reading.Problem);
        }
        if (isJson)
        {
            output.PrintJson(topics.Select(static it => new
            {
                Topic = it.Name,
                Partitions = it.PartitionCount,
                it.SizeBytes,
                NewestTimestamp = it.NewestMs,
                it.Folder,
                Clone = it.IsOfCopy,
            }));
            return;
        }
        if (topics.Count == 0)
        {
            output.Error.WriteLine("The store has no topics. Is the URL that of remote.log.storage.url?");
        }
        var table = new TextTable("TOPIC", "PARTITIONS", "SIZE-MB", "NEWEST-RECORD", "FOLDER");
        topics.ForEach(it => table.Add(
            it.Name, $"{it.PartitionCount}", $"{it.SizeBytes / 1e6:F1}", Date(it.NewestMs), it.Label));
        table.Print(output);
    }

    public void Result(
        StoredTopic stored,
        string name,
        List<PartitionRestore> parts,
        IReadOnlyDictionary<string, string> configs)
    {
        foreach (var part in parts)
        {
            var partition = $"{name}-{part.Stored.Index}";
            Warn(part.Stored.Reading.Problem is { } problem ? $"{partition} is empty: {problem}" : null);
            part.Skipped.ForEach(it => Warn($"{partition} lacks the offsets {it.From} to {it.End - 1}"));
        }
        if (isJson)
        {
            PrintJson(stored, name, parts);
            return;
        }
        var table = new TextTable("PARTITION", "START", "END", "SIZE-MB");
        foreach (var (index, manifest) in parts.Select(static it => (it.Stored.Index, it.Stored.Manifest)))
        {
            var (start, megabytes) = (manifest.StartBelow(manifest.End), manifest.SizeBytes / 1e6);
            table.Add($"{index}", $"{start}", $"{manifest.End}", $"{megabytes:F1}");
        }
        table.Print(output);
        output.WriteLine($"Restored topic {name}.");
        if (configs["retention.ms"] == "-1" && configs["retention.bytes"] == "-1")
        {
            output.WriteLine("It keeps all records until you set retention.ms or retention.bytes.");
        }
    }

    private void PrintJson(StoredTopic stored, string name, List<PartitionRestore> parts) =>
        output.PrintJson(new { Topic = name, stored.Folder, Partitions = parts.Select(JsonOf) });

    private static object JsonOf(PartitionRestore part)
    {
        var manifest = part.Stored.Manifest;
        return new
        {
            Partition = part.Stored.Index,
            Start = manifest.StartBelow(manifest.End).Value,
            End = manifest.End.Value,
            manifest.SizeBytes,
            Error = part.Stored.Reading.Problem,
            Skipped = part.Skipped.Select(static range => new { Start = range.From, range.End }),
        };
    }

    /// <summary>A producer may set any timestamp.</summary>
    private static string Date(long? ms) =>
        ms is { } known && known >= 0 && known <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(known).ToString("s", CultureInfo.InvariantCulture) + "Z"
            : "-";

    private void Warn(string? problem)
    {
        if (problem is not null)
        {
            output.Error.WriteLine($"warning: {problem}");
        }
    }
}
