using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Tiers;

namespace Testbed.Node.DeadLetters;

/// <summary>Reads the records of dead letters from the local log or from the object store.</summary>
internal sealed class DeadLetterSource(TieredStorage tiers, Partition partition, DeadLetterBatch batch)
{
    private const int ReadBytes = DeadLetterBatch.UsualBytesMax;

    private readonly PartitionLog _log = partition.Log;
    private readonly Offset _from = new(batch.NextOffset!.Value);
    private readonly Offset _bound = partition.HighWatermark;

    /// <summary>The download that the last read lacks, or null.</summary>
    public RemotePiece? Download { get; private set; }

    /// <summary>Fills the batch with one read. It stays empty if the records are not readable yet.</summary>
    public async EngineTask Read()
    {
        if (!_log.IsUsable)
        {
            return;
        }
        if (tiers.StartOf(partition) is var start && _from < start)
        {
            batch.AddBare(start.Value, DeadLetterBatch.Deleted);
        }
        else if (_from >= _log.EndOffset)
        {
            batch.AddBare(long.MaxValue, "is lost, as after an unclean election");
        }
        else if (_from < _log.StartOffset)
        {
            ReadRemote();
        }
        else if (_from < _bound)
        {
            await ReadLocal();
        }
    }

    private void ReadRemote()
    {
        if (tiers.Of(partition) is not { } tier)
        {
            return;
        }
        var slice = tier.Reads.Read(_from, _bound, ReadBytes, atLeastOne: true);
        if (slice is { Status: RemoteStatus.Deferred } && slice.TryInsist())
        {
            slice = tier.Reads.Read(_from, _bound, ReadBytes, atLeastOne: true);
        }
        if (slice is null)
        {
            batch.AddBare(_log.StartOffset.Value, DeadLetterBatch.Deleted);    // neither tier has records
        }
        else if (slice.Status == RemoteStatus.Loading)
        {
            Download = slice.Piece;
        }
        else if (!slice.Records.IsEmpty)
        {
            batch.AddCopies(slice.Records.Span);
        }
        slice?.Release();
    }

    private async EngineTask ReadLocal()
    {
        var slice = await _log.Read(_from, _bound, ReadBytes, atLeastOne: true);
        var bytes = new byte[slice.SizeBytes];
        var isRead = slice.Status == IoStatus.Ok && (bytes is []
            || (await _log.Disk.Read(slice.Range.File, slice.Range.Offset, bytes)).Count == bytes.Length);
        slice.Release();
        if (!_log.IsUsable || _from < _log.StartOffset)
        {
            return;    // the records may have moved to another directory, or to the object store
        }
        if (slice.Damage is not null)
        {
            batch.AddBare(_from.Value + 1, DeadLetterBatch.Damaged);
        }
        else if (isRead && bytes is [])
        {
            batch.AddBare(_bound.Value, DeadLetterBatch.Deleted);
        }
        else if (isRead)
        {
            batch.AddCopies(bytes);
        }
    }
}
