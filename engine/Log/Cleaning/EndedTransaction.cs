namespace Testbed.Log;

/// <summary>The state of a transaction when compaction reaches its marker.</summary>
/// <param name="HasRecords">
/// Whether this compaction read a data batch of the transaction. If so, the marker is kept at least until the
/// next compaction.
/// </param>
/// <param name="Aborted">The transaction index entry, or null if there is none.</param>
public readonly record struct EndedTransaction(bool HasRecords, AbortedTransaction? Aborted);
