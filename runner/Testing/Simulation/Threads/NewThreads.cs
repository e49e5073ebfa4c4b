using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Threading;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>
/// Lets the threads that have just been started reach their code. The runtime does not tell when a service
/// starts a thread, and on a busy machine a whole run can end before that thread gets a processor.
/// </summary>
internal static class NewThreads
{
    private const int WaitMsMax = 1_000;

    // A thread that has used this much processor time is past its start.
    private static readonly TimeSpan StartCost = TimeSpan.FromMilliseconds(50);

    /// <summary>Returns when each other thread has blocked, has ended or is past its start.</summary>
    public static void AwaitStarts()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;    // this relies on the states in /proc
        }
        var patience = new Patience();
        var starting = Starting();
        while (starting.Count > 0 && patience.SpentMs < WaitMsMax)
        {
            Thread.Sleep(1);
            patience.Poll(isIdle: true);
            starting.IntersectWith(Starting());
        }
    }

    /// <summary>Looks twice, because a garbage collection blocks each thread for a moment.</summary>
    private static HashSet<int> Starting()
    {
        var starting = StartingNow().Concat(StartingNow()).ToHashSet();
        var own = Path.GetFileName(new DirectoryInfo("/proc/thread-self").LinkTarget);
        if (int.TryParse(own, CultureInfo.InvariantCulture, out var id))
        {
            starting.Remove(id);
        }
        return starting;
    }

    private static List<int> StartingNow()
    {
        using var process = Process.GetCurrentProcess();
        return [.. process.Threads.Cast<ProcessThread>().Where(IsStarting).Select(static one => one.Id)];
    }

    private static bool IsStarting(ProcessThread thread)
    {
        try
        {
            return thread.ThreadState == System.Diagnostics.ThreadState.Running
                && thread.TotalProcessorTime < StartCost;
        }
        catch (InvalidOperationException)
        {
            return false;    // the thread has ended
        }
    }
}
