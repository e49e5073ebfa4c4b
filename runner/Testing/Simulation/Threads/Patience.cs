using System;
using System.Diagnostics;
using System.Runtime;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Measures how long another thread has had the chance to finish. Real time would not tell, because a busy
/// machine or the compiler can hold up a correct thread for any time.
/// </summary>
/// <remarks>
/// Time in which the process got no processor, or was compiling code, counts only a tenth.
/// </remarks>
internal sealed class Patience
{
    public const int PollMs = 20;

    private const int PollMsMin = PollMs / 10;    // so that a thread which hangs in native code is noticed

    private long _polledAt = Stopwatch.GetTimestamp();
    private long _compiledCount;
    private TimeSpan _processorTime;

    public long SpentMs { get; private set; }

    /// <summary>Counts at most one interval, however late the call is. False if it is too early.</summary>
    /// <param name="isIdle">True if the other thread needs no processor.</param>
    public bool Poll(bool isIdle)
    {
        if (Stopwatch.GetElapsedTime(_polledAt).TotalMilliseconds < PollMs - 1)
        {
            return false;
        }
        var (compiled, processor) = (JitInfo.GetCompiledMethodCount(), Environment.CpuUsage.TotalTime);
        var usedMs = isIdle ? PollMs : (long)(processor - _processorTime).TotalMilliseconds;
        SpentMs += compiled == _compiledCount ? Math.Clamp(usedMs, PollMsMin, PollMs) : PollMsMin;
        (_polledAt, _compiledCount, _processorTime) = (Stopwatch.GetTimestamp(), compiled, processor);
        return true;
    }
}
