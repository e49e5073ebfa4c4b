using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Queues the path operations (open, rename, list) of one log directory, which may need a file descriptor. If
/// no descriptor is free, the operation stays queued and is retried periodically. Later path operations wait
/// too, to preserve their order. Jobs on open files continue meanwhile, so that those files can be closed and
/// free their descriptors.
/// </summary>
internal sealed class PathJobs(ShardHost shard, DiskThread thread, string directory) : IDiskJob, IWork
{
    private const long NoneFreeToken = 0;
    private const long TryAgainToken = 1;

    private readonly Queue<IDiskJob> _waiting = [];    // used only by the disk thread
    private readonly Reminder _reminder = new();      // used only by the shard thread

    /// <summary>Submits a job. Called on the shard thread.</summary>
    public void Add(IDiskJob job) => thread.Add(new PathJob(this, job));

    /// <summary>Runs the job, or queues it if earlier jobs are waiting. Called on the disk thread.</summary>
    public void Take(IDiskJob job)
    {
        _waiting.Enqueue(job);
        if (_waiting.Count == 1)
        {
            Execute();
        }
    }

    /// <summary>Runs waiting jobs while file descriptors are available. Called on the disk thread.</summary>
    public void Execute()
    {
        try
        {
            while (_waiting.TryPeek(out var first) && shard.Descriptors.HasOneForFile())
            {
                first.Execute();
                _waiting.Dequeue();
            }
        }
        catch (Exception error) when (DiskFailures.IsLackOfDescriptors(error))
        {
            // Another thread took the free descriptors, or the system-wide limit is reached. Retry later.
        }
        if (_waiting.Count > 0)
        {
            shard.Post(this, NoneFreeToken);
        }
    }

    /// <summary>
    /// Schedules a retry, or starts the retry when its timer fires. Called on the shard thread.
    /// </summary>
    public void Run(long token)
    {
        if (token == TryAgainToken)
        {
            thread.Add(this);
            return;
        }
        shard.SetTimer(shard.Now.PlusMs(NetLimits.DescriptorPauseMs), this, TryAgainToken);
        shard.Trace.Mark("net.descriptors-awaited");
        if (shard.Trace.IsListening && _reminder.TryRemind(shard.Now))
        {
            shard.Trace.Emit(new DescriptorsAwaited(directory));
        }
        shard.OnDescriptorsAwaited();
    }
}

/// <summary>
/// Passes a job to <see cref="PathJobs"/> on the disk thread, where the job may have to wait for a file
/// descriptor.
/// </summary>
internal sealed class PathJob(PathJobs jobs, IDiskJob job) : IDiskJob
{
    public void Execute() => jobs.Take(job);
}
