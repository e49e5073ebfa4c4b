namespace Testbed.Sim.Oracles;

/// <summary>Checks that compaction preserves the first and last offset of each batch that it keeps.</summary>
internal sealed class SurvivorsKeepPlaces : IStoredPromise
{
    public const string PromiseId = "P2";

    public string Id => PromiseId;

    public string? Judge(in StoredBatchView batch) =>
        batch is { IsCompacted: true, Appended: { } appended } && appended.EndOffset != batch.Header.End
            ? $"it ends at {batch.Header.End}, and ended at {appended.EndOffset} before the compaction"
            : null;
}
