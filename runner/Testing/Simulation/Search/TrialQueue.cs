using System;
using System.Collections.Generic;
using System.Runtime.ExceptionServices;
using System.Threading;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Search;

/// <summary>
/// Makes several runs at once, and returns them in the order in which they were added. The caller counts as
/// a job unless it waits, because it makes runs too. With one job, all runs use the caller's thread.
/// </summary>
internal sealed class TrialQueue(int jobs) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly Queue<QueuedTrial> _added = [];    // only the caller uses it
    private readonly Queue<QueuedTrial> _unstarted = [];
    private int _freeJobs = jobs - 1;
    private bool _hasHadRun;

    public int Count => _added.Count;

    /// <summary>True once two runs may have gone on at the same time.</summary>
    public bool HasOverlapped { get; private set; }

    /// <summary>The runs that have ended but were never taken. <see cref="Dispose"/> adds them.</summary>
    public List<Trial> Dropped { get; } = [];

    public void Add(Func<Trial> run)
    {
        var queued = new QueuedTrial(run);
        HasOverlapped |= jobs > 1 && _hasHadRun;
        _hasHadRun = true;
        _added.Enqueue(queued);
        lock (_gate)
        {
            _unstarted.Enqueue(queued);
            StartRuns();
        }
    }

    /// <summary>Waits for the oldest run. Throws what that run has thrown.</summary>
    public Trial Take()
    {
        var oldest = _added.Dequeue();
        if (jobs == 1)
        {
            return _unstarted.Dequeue().Run();
        }
        lock (_gate)
        {
            if (!oldest.HasEnded)
            {
                oldest.IsAwaited = true;
                _freeJobs++;
                StartRuns();
            }
        }
        oldest.Thread!.Join();
        oldest.Error?.Throw();
        return oldest.Result!;
    }

    /// <summary>Drops all runs, and waits for those that have begun.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            _unstarted.Clear();
        }
        while (_added.TryDequeue(out var dropped))
        {
            dropped.Thread?.Join();
            if (dropped.Result is { } result)
            {
                Dropped.Add(result);
            }
        }
    }

    /// <summary>Each run gets a thread of its own, because the simulator watches the thread pool.</summary>
    private void StartRuns()
    {
        Invariant.Assert(_freeJobs <= jobs);
        while (_freeJobs > 0 && _unstarted.TryDequeue(out var next))
        {
            _freeJobs--;
            next.Thread = new Thread(() => Execute(next)) { IsBackground = true, Name = "testbed run" };
            next.Thread.Start();
        }
    }

    private void Execute(QueuedTrial queued)
    {
        try
        {
            ExecutionContext.Run(queued.Context, _ => queued.Result = queued.Run(), null);
        }
        catch (Exception error)
        {
            queued.Error = ExceptionDispatchInfo.Capture(error);
        }
        lock (_gate)
        {
            queued.HasEnded = true;
            _freeJobs += queued.IsAwaited ? 0 : 1;    // the caller takes over the job of an awaited run
            StartRuns();
        }
    }

    private sealed class QueuedTrial(Func<Trial> run)
    {
        public Func<Trial> Run => run;

        public ExecutionContext Context { get; } = ExecutionContext.Capture()!;

        public Thread? Thread { get; set; }

        public bool IsAwaited { get; set; }

        public bool HasEnded { get; set; }

        public Trial? Result { get; set; }

        public ExceptionDispatchInfo? Error { get; set; }
    }
}
