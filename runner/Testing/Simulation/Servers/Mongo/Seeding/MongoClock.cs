using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Testing.Common;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The virtual cluster time, and its relation to the real one. A cluster time has the seconds since 1970 in
/// its upper half, and counts the writes of that second in its lower half.
/// </summary>
internal sealed class MongoClock(Func<long> nowMs, long realStart)
{
    private readonly List<TimedWrite> _writes = [];    // all their times ascend

    public long NowMs => nowMs();

    public BsonScalar Date => BsonScalar.Date(NowMs);

    /// <summary>The last cluster time that was given out.</summary>
    public long Current { get; private set; } = FirstOf(nowMs());

    /// <summary>The real cluster time of the last write.</summary>
    public long RealCurrent => RealBefore(_writes.Count);

    public long Tick()
    {
        Current = Math.Max(Current + 1, FirstOf(NowMs));
        return Current;
    }

    /// <summary>Gives each document of a write its own time, which a change stream shows.</summary>
    public void OnWritten(long realTime, long documentCount, IReadOnlyList<string> databases)
    {
        var first = Tick();
        Current += Math.Max(documentCount - 1, 0);
        _writes.Add(new TimedWrite(first, Current, Math.Max(realTime, RealCurrent), NowMs, databases));
    }

    /// <summary>Returns the cluster time and the wall time of a change.</summary>
    /// <param name="realTime">The real time of the change.</param>
    /// <param name="timesOf">Returns the real times of all changes in a range.</param>
    public (long Time, long WallMs) OfChange(long realTime, Func<ChangeRange, IEnumerable<long>> timesOf)
    {
        var index = Math.Min(_writes.FindLastIndex(one => one.RealLast < realTime) + 1, _writes.Count - 1);
        var write = _writes[index];

        // A stream with a filter shows only some changes of a write, but must give them the same times.
        if (write.Last > write.First && write.RealTimes is [])
        {
            var ranges = write.Databases
                .Select(database => new ChangeRange(database, RealBefore(index) + 1, write.RealLast));
            write.RealTimes.AddRange(ranges.SelectMany(timesOf).Distinct().Order());
        }
        var earlierCount = write.RealTimes.Count(time => time < realTime);
        return (Math.Min(write.First + earlierCount, write.Last), write.WallMs);
    }

    /// <summary>Returns the real time from which a stream has the changes at and after this time.</summary>
    public long RealStartOf(long time)
    {
        var index = _writes.FindLastIndex(one => one.Last < time) + 1;
        if (index == _writes.Count || time <= _writes[index].First)
        {
            return RealBefore(index) + 1;
        }
        var write = _writes[index];
        var skipped = (int)(time - write.First);
        return skipped <= write.RealTimes.Count ? write.RealTimes[skipped - 1] + 1 : write.RealLast;
    }

    private static long FirstOf(long ms) => ((ms / 1_000) << 32) + 1;

    private long RealBefore(int index) => index == 0 ? realStart : _writes[index - 1].RealLast;

    private sealed record TimedWrite(
        long First, long Last, long RealLast, long WallMs, IReadOnlyList<string> Databases)
    {
        /// <summary>The ascending times of all its changes; empty until a stream has shown one.</summary>
        public List<long> RealTimes { get; } = [];
    }
}

/// <summary>The changes of one database between two real cluster times.</summary>
internal sealed record ChangeRange(string Database, long RealFirst, long RealLast);
