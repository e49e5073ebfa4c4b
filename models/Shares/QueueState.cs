using System.Collections.Immutable;

namespace Testbed.Models.Shares;

/// <summary>A state of <see cref="QueueSpecification"/>. Arrays of records are indexed by offset.</summary>
/// <param name="Stored">The share coordinator's records, with the highest leader epoch that it knows.</param>
/// <param name="Leaders">Every leader so far, by epoch. Deposed leaders keep serving.</param>
/// <param name="Fates">The history that the invariants need.</param>
internal sealed record QueueState(
    QueueWrite Stored, ImmutableArray<QueueLeader> Leaders, ImmutableArray<QueueFate> Fates)
{
    /// <summary>A write that its leader has given up. It may still arrive, also repeatedly.</summary>
    public QueueWrite? Late { get; init; }
}

/// <summary>Records as they are stored. A record with default values changes nothing.</summary>
internal sealed record QueueWrite(int Epoch, ImmutableArray<QueueRecord> Records);

/// <summary>A leader's records, and its write in flight.</summary>
internal sealed record QueueLeader(
    ImmutableArray<QueueRecord> Records, QueueWrite? Write = null, bool IsWriteStored = false);

/// <summary>The state of one record.</summary>
/// <param name="Deliveries">The delivery count; 0 once the record is done.</param>
/// <param name="IsDone">True if the record is acknowledged, archived or deleted.</param>
internal readonly record struct QueueRecord(int Deliveries, bool IsDone = false)
{
    /// <summary>The member that holds the lock, from 1; 0 for none.</summary>
    public int Owner { get; init; }

    public QueueSaving Saving { get; init; }

    /// <summary>True while a member waits for the confirmation of its acceptance.</summary>
    public bool IsAwaited { get; init; }
}

/// <summary>How far a leader has got with storing a record's last change.</summary>
internal enum QueueSaving
{
    Stored,
    InWrite,
    Unwritten,
}

/// <summary>The history of one record.</summary>
/// <param name="MayEnd">True if the record was accepted, deleted, or delivered up to the limit.</param>
/// <param name="ConfirmedBy">The earliest leader that has confirmed its acceptance.</param>
internal readonly record struct QueueFate(bool MayEnd, int? ConfirmedBy);
