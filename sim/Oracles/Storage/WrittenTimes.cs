using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Records when a node wrote to its logs, on a clock that counts only the node's active time. Long gaps
/// between its events are capped, because the process may have been paused.
/// </summary>
internal sealed class WrittenTimes
{
    private const long SilenceMsMax = 500;

    private readonly SortedList<TopicPartition, Queue<Written>> _logs = [];
    private Instant _last;
    private long _nowMs;

    public void OnEvent(Instant time)
    {
        _nowMs += long.Min(time.MsSince(_last), SilenceMsMax);
        _last = time;
    }

    /// <summary>
    /// Notes that the records below <paramref name="end"/> must be synced within the given time.
    /// </summary>
    public void Add(TopicPartition partition, Offset end, long withinMs)
    {
        if (withinMs == long.MaxValue)
        {
            return;
        }
        if (!_logs.TryGetValue(partition, out var written))
        {
            written = [];
            _logs.Add(partition, written);
        }
        written.Enqueue(new Written(end, _nowMs, withinMs));
    }

    /// <summary>
    /// Removes and returns a write whose sync was due more than <paramref name="toleranceMs"/> ago, or
    /// returns null.
    /// </summary>
    public (TopicPartition Partition, Offset End, long AgeMs)? TakeOlder(long toleranceMs)
    {
        for (var i = 0; i < _logs.Count; i++)
        {
            var written = _logs.GetValueAtIndex(i);
            if (written.TryPeek(out var first) && _nowMs - first.AtMs > first.WithinMs + toleranceMs)
            {
                written.Dequeue();
                return (_logs.GetKeyAtIndex(i), first.End, _nowMs - first.AtMs);
            }
        }
        return null;
    }

    public void Forget(TopicPartition partition) => _logs.Remove(partition);

    public void Clear() => _logs.Clear();

    private readonly record struct Written(Offset End, long AtMs, long WithinMs);
}
