using System;
using System.Collections.Concurrent;
using System.Threading;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>A reusable thread for fibers, because starting a thread costs more than most fibers do.</summary>
internal sealed class FiberThread
{
    private static readonly ConcurrentStack<FiberThread> Idle = new();

    [ThreadStatic]
    private static bool _isRetired;

    private readonly Baton _hasJob = new();
    private Action? _job;

    public static void Run(Action job)
    {
        if (!Idle.TryPop(out var thread))
        {
            thread = new FiberThread();
            new Thread(thread.Loop) { IsBackground = true, Name = "testbed fiber" }.UnsafeStart();
        }
        thread._job = job;
        thread._hasJob.Pass();
    }

    /// <summary>Ends this thread after its current job.</summary>
    public static void Retire() => _isRetired = true;

    private void Loop()
    {
        while (true)
        {
            try
            {
                _hasJob.Take();
            }
            catch (ThreadInterruptedException)
            {
                continue;    // the interrupt was meant for a fiber that has ended meanwhile
            }
            _job!();
            _job = null;
            if (_isRetired)
            {
                return;
            }
            Idle.Push(this);
        }
    }
}
