using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// Writes a log's leader-epoch-checkpoint file. The file may lag, because recovery finds epochs in the
/// batches that it scans, and a leader assigns an epoch without records again. The file must only be updated
/// before the recovery point passes the first record of a new epoch.
/// </summary>
internal sealed class EpochFile(LogStore store, LeaderEpochs epochs, IReadOnlyList<EpochStart> saved)
{
    private IReadOnlyList<EpochStart> _saved = saved;

    /// <summary>Makes the epochs of all records below <paramref name="end"/> durable.</summary>
    public EngineTask<IoStatus> Save(Offset end) => IsSaved(end) ? Done() : Write();

    /// <summary>Writes all current epochs durably.</summary>
    public async EngineTask<IoStatus> Write()
    {
        var starts = epochs.Starts.ToList();
        var path = store.PathOf(LeaderEpochCheckpoint.FileName);
        var status = await AtomicText.Write(store.Disk, path, LeaderEpochCheckpoint.Format(epochs));
        if (status == IoStatus.Ok)
        {
            _saved = starts;
        }
        return status;
    }

    private bool IsSaved(Offset end) => epochs.Starts.TakeWhile(start => start.Start < end)
        .SequenceEqual(_saved.TakeWhile(start => start.Start < end));

    private static async EngineTask<IoStatus> Done() => IoStatus.Ok;
}
