namespace Testbed.Sim.Oracles;

/// <summary>Checks that leader epochs never decrease from one stored batch to the next.</summary>
internal sealed class StoredEpochsRise : IStoredPromise
{
    public const string PromiseId = "L3";
    private int _epoch = -1;

    public string Id => PromiseId;

    public string? Judge(in StoredBatchView batch)
    {
        var before = _epoch;
        _epoch = batch.Header.Epoch;
        return _epoch < before ? $"its leader epoch is {_epoch}, behind {before}" : null;
    }
}
