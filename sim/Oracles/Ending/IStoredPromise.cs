namespace Testbed.Sim.Oracles;

/// <summary>
/// A check that is called for each batch in a log's files, in order. Each scan of a log uses a new instance.
/// </summary>
internal interface IStoredPromise
{
    /// <summary>The id in <see cref="PromiseCatalogue"/>.</summary>
    string Id { get; }

    /// <summary>Describes the violation, or returns null. The caller adds the file and offset.</summary>
    string? Judge(in StoredBatchView batch);
}
