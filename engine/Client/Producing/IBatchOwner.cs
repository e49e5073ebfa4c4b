namespace Testbed.Client;

/// <summary>Notified by <see cref="ProduceSettler"/> when a batch completes or is split.</summary>
internal interface IBatchOwner
{
    /// <summary>
    /// Called when a batch has completed. <paramref name="first"/> is the result of its first record.
    /// </summary>
    void OnSettled(ProducerBatch batch, in ProduceResult first);

    /// <summary>Called after a split, with the new batch that has the second half of the records.</summary>
    void OnSplit(ProducerBatch rest);
}
