using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Lists the files of a partition's directory for recovery. Also finishes interrupted segment swaps and
/// deletes files left over from crashes.
/// </summary>
internal sealed class LogContents(IShard shard, IDisk disk, string directory, Predicate<Offset> mayHaveGap)
{
    private HashSet<string> _names = [];

    /// <summary>The segment files, by ascending base offset.</summary>
    public List<(Offset BaseOffset, long SizeBytes, long ModifiedMs)> Segments { get; } = [];

    /// <summary>The offsets of the producer snapshots, ascending.</summary>
    public List<Offset> Snapshots { get; } = [];

    /// <summary>The leader epoch checkpoint, or null if the file is missing or malformed.</summary>
    public LeaderEpochs? Epochs { get; private set; }

    public bool HasLostSegment { get; private set; }

    /// <summary>The files of <see cref="DroppedRecords"/>.</summary>
    public List<string> Dropped { get; } = [];

    public bool Has(string name) => _names.Contains(name);

    public bool Has(Offset baseOffset, string suffix) => Has(LogFileNames.OfSegment(baseOffset, suffix));

    /// <summary>Reads and cleans up the directory. Returns an error message, or null.</summary>
    public async EngineTask<string?> Read()
    {
        if (await SwapCompletion.Run(shard, disk, directory) is { } problem)
        {
            return problem;
        }
        var listing = await disk.List(directory);
        if (listing.Status != IoStatus.Ok)
        {
            return $"directory {directory} in {disk.Name} cannot be listed";
        }
        _names = [.. listing.Names];
        Dropped.AddRange(listing.Names.Where(DroppedRecords.IsName));
        var indexes = new List<(string Name, Offset Base)>();
        var leftovers = new List<string>();
        for (var i = 0; i < listing.Names.Count; i++)
        {
            var name = listing.Names[i];
            if (LogFileNames.TryParseSegment(name, out var baseOffset))
            {
                Segments.Add((baseOffset, listing.Sizes[i], listing.ModifiedMs[i]));
            }
            else if (LogFileNames.TryParse(name, LogFileNames.SnapshotSuffix, out var at))
            {
                Snapshots.Add(at);
            }
            else if (name.EndsWith(AtomicFile.TemporarySuffix, StringComparison.Ordinal)
                || (LogFileNames.TryParse(name, LogFileNames.AbortedChecksumSuffix, out at)
                    && !Has(at, LogFileNames.SegmentSuffix)))
            {
                leftovers.Add(name);
            }
            else if (PartitionFile.TryParse(name, out var file) && file.Stage == PartitionFileStage.Live)
            {
                indexes.Add((name, file.Base));
            }
        }
        var bases = new SortedSet<Offset>(Segments.Select(static segment => segment.BaseOffset));
        foreach (var (name, baseOffset) in indexes.Where(index => !bases.Contains(index.Base)))
        {
            if (IsLost(baseOffset))
            {
                HasLostSegment = true;
                return $"{Describe(baseOffset)} is missing, although {name} and later segments are there; "
                    + "put it back";
            }
            leftovers.Add(name);
        }
        foreach (var name in leftovers)
        {
            await disk.Delete($"{directory}/{name}");
        }
        var (_, text) = await AtomicText.Read(disk, $"{directory}/{LeaderEpochCheckpoint.FileName}");
        Epochs = text is null ? null : LeaderEpochCheckpoint.TryParse(text, out _);
        return null;
    }

    /// <summary>
    /// Whether an index file without a segment proves that the segment was lost. Without compaction, segments
    /// are deleted only at either end of the log, never in the middle.
    /// </summary>
    private bool IsLost(Offset baseOffset) =>
        Segments.Count > 0
        && baseOffset > Segments[0].BaseOffset
        && baseOffset < Segments[^1].BaseOffset
        && !mayHaveGap(baseOffset);

    /// <summary>Names a segment file and its log directory for error messages.</summary>
    public string Describe(Offset baseOffset) =>
        $"file {directory}/{LogFileNames.Segment(baseOffset)} in {disk.Name}";
}
