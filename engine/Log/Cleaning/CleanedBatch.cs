using Testbed.Foundation;

namespace Testbed.Log;

/// <summary>The properties of a batch that <see cref="BatchRetention"/> uses for its decision.</summary>
/// <param name="Last">The last offset of the batch.</param>
/// <param name="IsControl">Whether it is a control batch.</param>
/// <param name="IsSettled">
/// Whether it is data of an aborted transaction, or the marker of a transaction with no records left.
/// </param>
/// <param name="IsLastOfProducer">Whether it carries an active producer's last sequence or its epoch.</param>
/// <param name="IsLastOfGroup">Whether it is the last batch of the new segment.</param>
/// <param name="DeleteHorizonMs">The delete horizon, or null if the batch has none.</param>
public readonly record struct CleanedBatch(
    Offset Last,
    bool IsControl,
    bool IsSettled,
    bool IsLastOfProducer,
    bool IsLastOfGroup,
    long? DeleteHorizonMs);
