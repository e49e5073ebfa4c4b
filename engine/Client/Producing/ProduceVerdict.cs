namespace Testbed.Client;

/// <summary>The meaning of a Produce error code for a batch.</summary>
internal enum ProduceVerdict
{
    Stored,

    /// <summary>Retry the batch after a backoff.</summary>
    Retry,

    /// <summary>The batch is too large. Split it and send the halves.</summary>
    Split,

    /// <summary>The broker expected another sequence number.</summary>
    OutOfSequence,

    /// <summary>The producer id and epoch are no longer valid.</summary>
    Fenced,

    /// <summary>The error is not retriable.</summary>
    Refused,
}
