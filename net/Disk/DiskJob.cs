using System;
using System.Runtime.InteropServices;
using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// An operation that runs on the disk thread and completes on the shard. <c>execute</c> runs on the disk
/// thread and must return I/O errors as results. It may throw for lack of file descriptors, but only before
/// it has any effect, because the job is then retried. Any other exception stops the shard. <c>finish</c>
/// runs on the shard just before the operation completes.
/// </summary>
internal sealed class DiskJob<T>(ShardHost shard, EngineOp<T> op, Func<T> execute, Action<T>? finish)
    : IDiskJob, IWork
{
    private T _result = default!;

    public void Execute()
    {
        _result = execute();
        shard.Post(this, 0);
    }

    /// <summary>Executes and completes the job on the shard.</summary>
    public void RunInline()
    {
        _result = execute();
        Run(0);
    }

    public void Run(long token)
    {
        finish?.Invoke(_result);
        op.Complete(_result);
    }
}

/// <summary>A job for a <see cref="DiskThread"/>.</summary>
internal interface IDiskJob
{
    /// <summary>Called on the disk thread when the job reaches the head of the queue.</summary>
    void Execute();
}

/// <summary>
/// Closes a handle on the disk thread, because the file system does the work of deleting an unlinked file
/// when it is closed.
/// </summary>
internal sealed class CloseJob(SafeHandle handle) : IDiskJob
{
    public void Execute() => handle.Dispose();
}
