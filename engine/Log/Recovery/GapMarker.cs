using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// An empty file that shows that <see cref="LogDirectory.GapsEnd"/> covers all offset gaps of a partition.
/// Kafka does not record the gaps that it copies from a leader. It removes each `.deleted` file when it loads
/// a log, so the marker is missing whenever Kafka may have written to the partition.
/// </summary>
internal static class GapMarker
{
    public const string FileName = "gaps-recorded.deleted";

    /// <summary>Creates the marker. It needs no sync, because the next start replaces a lost one.</summary>
    public static async EngineTask Leave(IDisk disk, string directory)
    {
        if ((await disk.Open($"{directory}/{FileName}", OpenMode.OpenOrCreate)).File is { } file)
        {
            disk.Close(file);
        }
    }

    /// <summary>Durably allows gaps in all batches below the offset, and then creates the marker.</summary>
    public static async EngineTask Adopt(LogStore store, Offset end)
    {
        var gaps = store.LogDir.CopiedGaps;
        if (end <= gaps.Of(store.Partition) || await gaps.Save(store.Partition, end))
        {
            await Leave(store.Disk, store.Directory);
        }
    }
}
