using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>
/// The properties of a record that <see cref="RecordRetention"/> uses for its decision. The record is neither
/// a transaction marker nor part of an aborted transaction.
/// </summary>
/// <param name="Offset">The offset of the record.</param>
/// <param name="HasKey">False if the key is null.</param>
/// <param name="HasValue">False for a tombstone.</param>
/// <param name="NewestForKey">The latest offset of its key in the offset map, or None.</param>
/// <param name="DeleteHorizonMs">The delete horizon of its batch, or null if there is none.</param>
public readonly record struct CleanedRecord(
    Offset Offset, bool HasKey, bool HasValue, Offset NewestForKey, long? DeleteHorizonMs);
