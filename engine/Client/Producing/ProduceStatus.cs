namespace Testbed.Client;

/// <summary>The ways in which producing a record can end.</summary>
public enum ProduceStatus
{
    /// <summary>The broker acknowledged the record. With acks=0, the record was sent.</summary>
    Stored,

    /// <summary>The record failed with an error that is not retried.</summary>
    Refused,

    /// <summary>The delivery timeout expired. The error is that of the last attempt.</summary>
    TimedOut,

    /// <summary>The producer's buffer was full. Nothing was sent.</summary>
    NoRoom,

    /// <summary>The producer was closed before the record was acknowledged.</summary>
    Closed,
}
