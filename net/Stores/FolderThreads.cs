using System;
using System.Collections.Generic;
using System.Threading;
using System.Threading.Tasks;

namespace Testbed.Net;

/// <summary>
/// Runs the blocking calls of a folder store. A network volume can hang a thread for ever, so these threads
/// serve nothing else, and no caller joins them. They start on demand. Thread-safe.
/// </summary>
internal sealed class FolderThreads
{
    private readonly object _gate = new();             // used with Monitor; guards all fields
    private readonly LinkedList<Action> _jobs = [];
    private int _threadCount;
    private int _waitingCount;
    private bool _isStopped;

    /// <summary>A cancellation removes a waiting job, so that a hang cannot make the queue grow.</summary>
    public async Task<T> Run<T>(Func<T> call, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var job = new LinkedListNode<Action>(() => Execute(call, done));
        try
        {
            Add(job);
            return await done.Task.WaitAsync(cancel);
        }
        finally
        {
            lock (_gate)
            {
                job.List?.Remove(job);
            }
        }
    }

    /// <summary>Each thread ends after its current job.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.PulseAll(_gate);
        }
    }

    private static void Execute<T>(Func<T> call, TaskCompletionSource<T> done)
    {
        try
        {
            done.SetResult(call());
        }
        catch (Exception error)
        {
            done.SetException(error);
        }
    }

    private void Add(LinkedListNode<Action> job)
    {
        lock (_gate)
        {
            _jobs.AddLast(job);
            Monitor.Pulse(_gate);
            if (_jobs.Count > _waitingCount && _threadCount < NetLimits.FolderThreadsMax)
            {
                new Thread(RunJobs) { IsBackground = true, Name = "folder store" }.Start();
                _threadCount++;
            }
        }
    }

    private void RunJobs()
    {
        while (TryTake() is { } job)
        {
            job();
        }
    }

    private Action? TryTake()
    {
        lock (_gate)
        {
            _waitingCount++;
            while (_jobs.Count == 0 && !_isStopped)
            {
                Monitor.Wait(_gate);
            }
            _waitingCount--;
            if (_isStopped)
            {
                return null;
            }
            var job = _jobs.First!.Value;
            _jobs.RemoveFirst();
            return job;
        }
    }
}
