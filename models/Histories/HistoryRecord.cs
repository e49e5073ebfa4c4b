namespace Testbed.Models.Histories;

/// <summary>Everything that the client history knows about one record.</summary>
internal sealed class HistoryRecord(RecordIdentity identity, int number)
{
    public RecordIdentity Identity { get; } = identity;

    /// <summary>The record's index, in the order in which clients first sent or polled the records.</summary>
    public int Number { get; } = number;

    /// <summary>The operation that sent the record, or null if no client sent it.</summary>
    public HistoryOperation? Sender { get; private set; }

    public HistoryPartition? SentTo { get; private set; }

    public HistoryOperation? FirstPoll { get; private set; }

    public bool IsPolled => FirstPoll is not null;

    /// <summary>
    /// Whether the record was acknowledged or polled, or another record of its transaction was polled.
    /// </summary>
    public bool IsStored => !IsFailed && (IsPolled || Sender is { IsCommitted: true });

    /// <summary>
    /// Whether the send definitely failed, so the record must not appear. If one consumer polls it anyway,
    /// other consumers are still not required to see it.
    /// </summary>
    public bool IsFailed => Sender is { Outcome: Outcome.Failed };

    public void OnSent(HistoryOperation sender, HistoryPartition partition)
    {
        Sender = sender;
        SentTo = partition;
    }

    public void OnPolled(HistoryOperation poll, HistoryPartition partition, long offset)
    {
        FirstPoll ??= poll;
        partition.OnPolled(offset, this);
    }

    public override string ToString() => Identity.ToString();
}
