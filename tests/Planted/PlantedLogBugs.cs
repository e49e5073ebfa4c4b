using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs that clients seldom notice, and that the audit of segment files must find.</summary>
internal static class PlantedLogBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A cluster-wide default does not reach topics whose settings are cached.
        new("settings-not-applied", ["upkeep"], [
            new("engine/Node/Settings/TopicSettings.cs", " && ReferenceEquals(node, _node)", ""),
        ]),

        // The size of the active segment starts at zero after a restart.
        new("roll-forgets-size", ["settings"], [
            new("engine/Log/Writing/SegmentRoller.cs", "_sizeBytes = active.SizeBytes;", ""),
        ]),

        // A snapshot restores only a producer's last batch.
        new("snapshot-without-window", ["producer-state"], [
            new("engine/Log/Producers/SnapshotAssembly.cs", "known.Add(batch);", ""),
        ]),

        // A compacted segment takes its first timestamp for its largest.
        new("largest-timestamp-lost", ["log-state"], [
            new(
                "engine/Log/Cleaning/LogCompaction.cs",
                "MaxTimestampMs = cleaned.MaxTimestampMs",
                "MaxTimestampMs = cleaned.FirstTimestampMs"),
        ]),

        // A compaction whose map is full counts the whole dirty range as clean.
        new("full-map-skips-keys", ["compaction"], [
            new(
                "engine/Log/Cleaning/LogCleaner.cs",
                "Cleaned(task, map.MappedEnd)",
                "Cleaned(task, task.Bound)"),
        ]),

        // Retention by size deletes one segment too many.
        new("retention-below-size", ["R1"], [
            new(
                "engine/Log/Deleting/Retention.cs",
                "remainingBytes - segment.SizeBytes >=",
                "remainingBytes >="),
        ]),

        // A compacted segment's time index lacks its last entry.
        new("cleaned-index-unsealed", ["needless-repair"], [
            new("engine/Log/Cleaning/CleanedWriter.cs", "indexes.Seal();", ""),
        ]),

        // A search by timestamp finds deleted records.
        new("search-below-start", ["L7"], [
            new("engine/Log/Reading/BatchTimes.cs", " && offset >= start", ""),
        ]),
    ];
}
