using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Testing.Processes.Setup;

namespace Testbed.Testing.Processes.Runs;

/// <summary>
/// Finds the processes that wait for records by asking for end offsets again and again, and that fetch only
/// when those have grown. Thread-safe.
/// </summary>
/// <remarks>
/// An ordinary consumer also asks for an end offset, once at its start or to measure its lag. It would miss
/// inputs that come before it has joined its group. So a process must keep asking for a while, and no
/// program counts that is known to join a group.
/// </remarks>
internal sealed class EndWatchers(RunEvents events, ServiceBehavior behavior)
{
    private const int QuestionsMin = 3;
    private const int FirstRunMs = 4_000;
    private const int KnownMs = 300;

    private readonly ConcurrentDictionary<(TestedProcess Process, TopicPartition), Questions> _asked = new();

    /// <summary>The partitions that a running process watches.</summary>
    public List<(TestedProcess Process, TopicPartition Partition)> All =>
    [
        .. from it in _asked
           where it.Key.Process is { IsGone: false, AssignmentCount: 0 }
               && !behavior.PollIntervalsMs.ContainsKey(it.Key.Process.Seat.Program)
               && it.Value.Count >= QuestionsMin
               && it.Value.Last.MsSince(it.Value.First) >= (behavior.IsKnown ? KnownMs : FirstRunMs)
           select it.Key,
    ];

    public void OnAsked(TestedProcess process, TopicPartition partition) => _asked.AddOrUpdate(
        (process, partition),
        new Questions(events.Now, events.Now, Count: 1),
        (_, earlier) => earlier with { Last = events.Now, Count = earlier.Count + 1 });

    private sealed record Questions(Instant First, Instant Last, int Count);
}
