using Testbed.Foundation;

namespace Testbed.Testing.Simulation;

/// <summary>One thing that a service did or that happened to it, as a sentence.</summary>
internal sealed class JournalEntry(Instant time, int node, EntryKind kind, string words)
{
    public Instant Time => time;

    /// <summary>The machine that is concerned most.</summary>
    public int Node => node;

    public EntryKind Kind => kind;

    /// <summary>How a call ended; empty for a plain success, and null while it has no result.</summary>
    public string? Result { get; set; } = "";

    /// <summary>The record that the service had read last.</summary>
    public ToldRecord? Cause { get; init; }

    /// <summary>The place of the record that the call stored.</summary>
    public string? Written { get; set; }

    public string Text => Result is "" ? words : $"{words}: {Result ?? "no result"}";

    public override string ToString() => $"{time.Ticks / Instant.TicksPerMs / 1_000,4}."
        + $"{time.Ticks / Instant.TicksPerMs % 1_000:000} s  {Text}";
}

internal enum EntryKind
{
    Read,
    Call,

    /// <summary>The service got or lost partitions.</summary>
    Group,
    Start,

    /// <summary>The service's process ended for another reason than the start of a fault.</summary>
    End,
    Fault,
}

/// <summary>A record in the words of a story.</summary>
/// <param name="Place">The partition and the offset, which identify the record.</param>
/// <param name="Content">The beginning of the value, and the key.</param>
internal sealed record ToldRecord(string Place, string Content)
{
    public static string PlaceOf(TopicPartition partition, long offset) => $"{partition} offset {offset}";
}
