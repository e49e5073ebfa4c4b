using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Runner.Commands.Flags;

namespace Testbed.Runner.Commands.Logs;

/// <summary>
/// Verifies every partition of a log directory, and compares the directory's offset checkpoints and its
/// journal with the logs.
/// </summary>
internal sealed class LogDirectoryVerifier(string directory, FindingList findings)
{
    private readonly SortedDictionary<string, Offset> _ends = new(StringComparer.Ordinal);

    public int PartitionCount { get; private set; }

    public int SegmentCount { get; private set; }

    public long BatchCount { get; private set; }

    /// <summary>Returns true for a log directory, which contains meta.properties or partitions.</summary>
    public static bool IsLogDirectory(string path) => Directory.Exists(path)
        && (File.Exists(Path.Combine(path, "meta.properties"))
            || Directory.EnumerateDirectories(path).Any(PartitionFolder.IsPartitionDirectory));

    /// <summary>Verifies the whole log directory.</summary>
    public void Run()
    {
        foreach (var path in Directory.GetDirectories(directory).Order(StringComparer.Ordinal))
        {
            RunPartition(path);
        }
        foreach (var path in Directory.GetFiles(directory).Order(StringComparer.Ordinal))
        {
            if (LogFileName.Of(path).Kind == LogFileKind.OffsetCheckpoint)
            {
                CheckOffsets(path);
            }
        }
        JournalVerifier.Run(directory, findings);
    }

    /// <summary>Verifies one partition directory.</summary>
    public void RunPartition(string path)
    {
        try
        {
            if (PartitionFolder.IsPartitionDirectory(path))
            {
                Verify(path);
            }
            else
            {
                findings.Note(Path.GetFileName(path), "is not a partition directory");
            }
        }
        catch (Exception refusal) when (PathCheck.IsAccessError(refusal))
        {
            findings.Problem(Path.GetFileName(path), $"cannot be read: {refusal.Message}");
        }
    }

    private void Verify(string path)
    {
        var folder = new PartitionFolder(path);
        var verifier = new PartitionVerifier(folder, findings);
        verifier.Run();
        PartitionCount++;
        SegmentCount += folder.Segments.Count;
        BatchCount += verifier.BatchCount;
        _ends[folder.Name] = verifier.EndOffset;
    }

    /// <summary>
    /// Checks that no checkpointed offset is above its partition's log end offset. Without a clean shutdown,
    /// a higher offset is reported as harmless (a note). A crash may have shortened the log, or the broker
    /// may still be appending.
    /// </summary>
    private void CheckOffsets(string path)
    {
        var name = Path.GetFileName(path);
        var bytes = ChunkedFileReader.ReadWhole(path);
        var text = bytes is null ? "" : Encoding.UTF8.GetString(bytes);
        if (text.Length == 0)
        {
            return;    // Kafka creates the file empty
        }
        if (OffsetCheckpoint.TryParse(text) is not { } offsets)
        {
            findings.Problem(name, "is not a valid offset checkpoint");
            return;
        }
        if (name == OffsetCheckpoint.CopiedGapsFile)
        {
            return;    // its offsets are upper bounds, and Kafka does not remove those of deleted topics
        }
        var isStopped = PartitionFolder.IsStoppedCleanly(directory);
        foreach (var (partition, offset) in offsets)
        {
            var isKnown = _ends.TryGetValue(partition.ToString(), out var end);
            if (!isKnown && offset > Offset.Zero)
            {
                findings.Report(!isStopped, name, $"{partition} has offset {offset} and no directory");
            }
            else if (isKnown && offset > end)
            {
                findings.Report(
                    !isStopped, name, $"{partition} has offset {offset}, beyond the log's end {end}");
            }
        }
    }
}
