using Testbed.Foundation;

namespace Testbed.Node.Shares;

/// <summary>The offsets [First, End) of a share partition, which all have the same state.</summary>
internal readonly record struct ShareRange(long First, long End, DeliveryState State, int DeliveryCount)
{
    /// <summary>The member that holds the acquisition lock; null unless the range is acquired.</summary>
    public string? Member { get; init; }

    public Instant LockedUntil { get; init; }

    /// <summary>The number of the write that stores this state; 0 if none is needed.</summary>
    public long Write { get; init; }

    /// <summary>Whether a rejection, and not the delivery limit, has led to Archiving. Not stored.</summary>
    public bool IsRejected { get; init; }

    public long Count => End - First;

    /// <summary>Whether the start offset may pass the records.</summary>
    public bool IsComplete => State is DeliveryState.Acknowledged or DeliveryState.Archived;

    /// <summary>Reads a state batch. Locks are never stored, so any other state is available.</summary>
    public static ShareRange Of(long first, long last, sbyte state, short deliveryCount)
    {
        var range = new ShareRange(first, unchecked(last + 1), (DeliveryState)state, deliveryCount);
        return range.IsComplete || range.State == DeliveryState.Archiving
            ? range
            : range with { State = DeliveryState.Available };
    }
}

/// <summary>The state of a record in a share group (KIP-932). The numbers are stored.</summary>
internal enum DeliveryState
{
    Available = 0,
    Acquired = 1,
    Acknowledged = 2,

    /// <summary>The record is given up, and waits for the dead-letter topic (KIP-1191).</summary>
    Archiving = 3,
    Archived = 4,
}
