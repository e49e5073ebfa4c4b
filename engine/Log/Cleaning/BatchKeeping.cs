namespace Testbed.Log;

/// <summary>The decision of <see cref="BatchRetention"/> for one batch.</summary>
/// <param name="KeepsRecords">
/// If false, all records are removed without being read. If true, control records are kept and data records
/// are checked one by one.
/// </param>
/// <param name="KeepsHeader">Whether to keep an empty batch if no record remains.</param>
/// <param name="StartsHorizon">
/// Whether the batch is a transaction marker that gets its delete horizon now.
/// </param>
public readonly record struct BatchKeeping(bool KeepsRecords, bool KeepsHeader, bool StartsHorizon);
