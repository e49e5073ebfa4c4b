using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that each stored batch is the one that the node last appended at that offset. Lost or truncated
/// batches must not reappear after or between newer batches.
/// </summary>
internal sealed class StoredIsAppended : IStoredPromise
{
    public const string PromiseId = "S8";

    public string Id => PromiseId;

    public string? Judge(in StoredBatchView batch)
    {
        if (batch.Appended is not { } appended)
        {
            return "nothing was appended there";
        }
        var isSame = appended.Epoch == new LeaderEpoch(batch.Header.Epoch)
            && (batch.IsCompacted || appended.Crc == batch.Header.Crc);
        return isSame ? null : $"it is not the batch that was appended there last, in epoch {appended.Epoch}";
    }
}
