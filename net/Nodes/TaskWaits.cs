using System;
using System.Threading.Tasks;

namespace Testbed.Net;

/// <summary>Waits for a task without leaving a timer behind.</summary>
internal static class TaskWaits
{
    /// <summary>Returns whether the task has ended in time, in whatever way.</summary>
    public static async Task<bool> EndsWithin(this Task task, TimeSpan limit)
    {
        await task.WaitAsync(limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
