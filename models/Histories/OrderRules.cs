using System.Collections.Generic;

namespace Testbed.Models.Histories;

/// <summary>
/// Checks that a client's polls and sends have increasing offsets in each partition, and that polls skip no
/// record. Both rules apply within an operation and between operations. Other records may be interleaved with
/// those of a transaction.
/// </summary>
internal sealed class OrderRules(
    List<HistoryEvent> events, List<VersionOrder> orders, long?[] offsets, Findings broken, Findings allowed)
{
    // For each send event, the client's latest send to that partition so far whose offset is known.
    private readonly int[] _lastPlaced = new int[events.Count];

    public void Judge()
    {
        for (var i = 0; i < events.Count; i++)
        {
            var next = events[i];
            if (!next.IsPoll)
            {
                JudgeSend(i);
            }
            else if (next is { Previous: not HistoryEvent.None, Operation: not null })
            {
                JudgePoll(events[next.Previous], next);
            }
        }
    }

    private void JudgePoll(in HistoryEvent before, in HistoryEvent next)
    {
        if (next.Offset <= before.Offset)
        {
            broken.Add(
                $"{Prefix(before, next)}nonmonotonic-poll", $"{Step(before, next)}, and did not seek");
        }
        else if (orders[next.Partition.Number].FirstBetween(before.Offset, next.Offset) is { } left)
        {
            broken.Add(
                $"{Prefix(before, next)}poll-skip",
                $"{Step(before, next)}, and left out {left.Record} at {left.Offset}");
        }
    }

    /// <summary>
    /// Skips a record whose offset is unknown because it was neither acknowledged nor polled.
    /// </summary>
    private void JudgeSend(int number)
    {
        var next = events[number];
        var last = next.Previous == HistoryEvent.None ? HistoryEvent.None : _lastPlaced[next.Previous];
        var offset = offsets[next.Record!.Number];
        _lastPlaced[number] = offset is null ? last : number;
        if (offset is { } second && last != HistoryEvent.None)
        {
            JudgeSends(events[last], offsets[events[last].Record!.Number]!.Value, next, second);
        }
    }

    private void JudgeSends(in HistoryEvent before, long first, in HistoryEvent next, long second)
    {
        if (second <= first)
        {
            broken.Add(
                $"{Prefix(before, next)}nonmonotonic-send",
                $"{next.Operation} sent {next.Record} after {before.Record}, "
                    + $"and {next.Partition} has them at offsets {second} and {first}");
        }
        else if (before.Operation == next.Operation
            && orders[next.Partition.Number].FirstBetween(first, second) is { } other)
        {
            allowed.Add(
                "int-send-skip",
                $"{other.Record} is between {before.Record} and {next.Record} of {next.Operation} "
                    + $"in {next.Partition}");
        }
    }

    /// <summary>Jepsen uses the prefix "int-" (internal) for anomalies within one operation.</summary>
    private static string Prefix(in HistoryEvent before, in HistoryEvent next) =>
        before.Operation == next.Operation ? "int-" : "";

    private static string Step(in HistoryEvent before, in HistoryEvent next) =>
        $"{next.Operation} polled offset {next.Offset} of {next.Partition} after {before.Offset}";
}
