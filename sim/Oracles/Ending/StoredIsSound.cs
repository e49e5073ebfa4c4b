namespace Testbed.Sim.Oracles;

/// <summary>Checks that each stored batch has a valid checksum.</summary>
internal sealed class StoredIsSound : IStoredPromise
{
    public const string PromiseId = "L2";

    public string Id => PromiseId;

    public string? Judge(in StoredBatchView batch) => batch.Crc == batch.Header.Crc
        ? null
        : "its checksum is not that of its bytes";
}
