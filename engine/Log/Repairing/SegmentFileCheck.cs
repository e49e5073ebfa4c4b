using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Reads all segment files of a log as a recovery would: by their names, and from their first byte. A fetch
/// sees neither the records below the log start offset, nor that an open file has been deleted.
/// </summary>
internal sealed class SegmentFileCheck(IShard shard, PartitionLog log)
{
    private readonly SliceCheck _check = new(shard, log.Store, log.Epochs);

    /// <summary>Returns the first damage; null if there is none, or if the log is not usable.</summary>
    public async EngineTask<string?> Run()
    {
        string? first = null;
        foreach (var segment in log.Store.Segments.ToList())
        {
            await log.SegmentLock.Take();
            var damage = log.IsUsable && !segment.IsRetired ? await Check(segment) : null;
            log.SegmentLock.End();
            first ??= damage;
        }
        return log.IsUsable ? first : null;
    }

    private async EngineTask<string?> Check(Segment segment)
    {
        var (sizeBytes, isClosed) = (segment.SizeBytes, !log.Store.IsActive(segment));
        if (sizeBytes == 0)
        {
            return null;
        }
        var path = log.Store.PathOf(LogFileNames.Segment(segment.BaseOffset));
        var opened = await log.Disk.Open(path, OpenMode.Existing);
        segment.IsMissing = opened.Status == IoStatus.NotFound;
        if (opened.File is not { } file)
        {
            return $"{_check.Describe(segment)} {(segment.IsMissing ? "is missing" : "cannot be opened")}";
        }
        segment.Checked.Forget();
        var damage = file.Length < sizeBytes || (isClosed && file.Length > sizeBytes)
            ? $"{_check.Describe(segment)} has {file.Length} bytes instead of {sizeBytes}"
            : (await _check.Run(segment, file, 0, sizeBytes, segment.BaseOffset))?.Words;
        log.Disk.Close(file);
        return damage;
    }
}
