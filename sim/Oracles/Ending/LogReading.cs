using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim.Oracles;

/// <summary>Reads the segments of one log in order, and runs all checks on each batch.</summary>
internal sealed class LogReading(AppendedBatches appended, bool isCompacted)
{
    private readonly IReadOnlyList<IStoredPromise> _promises =
    [
        new StoredIsSound(), new SegmentsFollow(), new StoredEpochsRise(), new StoredIsAppended(),
        new SurvivorsKeepPlaces(), new SequencesHaveNoGap(),
    ];

    private readonly StoredSum _sum = new();

    /// <summary>Returns the first violation in the segment, or null.</summary>
    public BrokenPromise? Read(FileNode segment, Offset first)
    {
        for (var position = 0L; position < segment.Length;)
        {
            if (BatchHeader.At(segment, position) is not { } header)
            {
                return new BrokenPromise(StoredIsSound.PromiseId, $"no batch is at byte {position}");
            }
            var crc = _sum.Of(segment, position, header);
            var batch = new StoredBatchView(
                header, crc, first, position == 0, isCompacted, appended.Find(header));
            if (Judge(batch) is { } broken)
            {
                return broken;
            }
            position += header.SizeBytes;
        }
        return null;
    }

    private BrokenPromise? Judge(in StoredBatchView batch)
    {
        foreach (var promise in _promises)
        {
            if (promise.Judge(batch) is { } words)
            {
                return new BrokenPromise(promise.Id, $"the batch at offset {batch.Header.Base}: {words}");
            }
        }
        return null;
    }
}
