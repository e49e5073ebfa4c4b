using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Threading;
using System.Threading.Tasks;

namespace Rivalry;

/// <summary>
/// Correct workers that crash if a step in memory takes 200 ms. That step shares a counter with a slow timer,
/// so the search wants to hold it for seconds.
/// </summary>
internal sealed class Impatience(Intake intake)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private readonly List<int> _ticks = [];
    private int _count;
    private long _busySince;

    public Task Run(string way) => way switch
    {
        "cancellation" => Each(WithCancellation),
        "wait-async" => Each(() => Task.Run(Step).WaitAsync(Limit)),
        "when-any" => Each(WithDelay),
        "own-timer" => Each(WithOwnTimer),
        "stopwatch" => Each(() => Task.Run(WithStopwatch)),
        "try-enter" => Each(() => Task.WhenAll(Task.Run(WithLock), Task.Run(WithLock))),
        "clock-watchdog" => Each(() => Task.Run(WhileBusy), WatchClock),
        "tick-watchdog" => Each(() => Task.Run(WhileBusy), WatchTicks),
        "short-period" => Each(() => Task.Run(Step), Tick),
        _ => throw new InvalidOperationException($"There is no way '{way}'."),
    };

    private Task Each(Func<Task> step, params Func<Task>[] background) => intake.Run(
        async order =>
        {
            await step();
            await intake.Finish(order);
        },
        [Report, .. background]);

    private void Step() => Interlocked.Increment(ref _count);

    private void Require(bool isInTime)
    {
        if (!isInTime)
        {
            throw new TimeoutException($"Step {_count} is late.");
        }
    }

    private async Task Report()
    {
        while (true)
        {
            await Task.Delay(3_000);
            Console.WriteLine(Interlocked.Exchange(ref _count, 0));
        }
    }

    private async Task WithCancellation()
    {
        using var timeout = new CancellationTokenSource(Limit);
        Step();
        await Task.Run(Step, timeout.Token);
    }

    [SuppressMessage("Reliability", "CA2027", Justification = "Services wait in this way.")]
    private async Task WithDelay()
    {
        var step = Task.Run(Step);
        Require(await Task.WhenAny(step, Task.Delay(Limit)) == step);
    }

    /// <summary>The timer always fires, and so looks like a rival of the step.</summary>
    private async Task WithOwnTimer()
    {
        var done = new TaskCompletionSource<bool>();
        _ = Task.Delay(Limit).ContinueWith(_ => done.TrySetResult(false), TaskScheduler.Default);
        _ = Task.Run(() => done.TrySetResult(true));
        Require(await done.Task);
    }

    private void WithStopwatch()
    {
        var watch = Stopwatch.StartNew();
        Step();
        Require(watch.Elapsed < Limit);
    }

    private void WithLock()
    {
        Require(_gate.TryEnter(Limit));
        Step();
        _gate.Exit();
    }

    private void WhileBusy()
    {
        Volatile.Write(ref _busySince, Stopwatch.GetTimestamp());
        Step();
        Volatile.Write(ref _busySince, 0);
    }

    private async Task WatchClock()
    {
        while (true)
        {
            await Task.Delay(1_000);
            var since = Volatile.Read(ref _busySince);
            Require(since == 0 || Stopwatch.GetElapsedTime(since) < Limit);
        }
    }

    private async Task WatchTicks()
    {
        for (long previous = 0; ;)
        {
            await Task.Delay(Limit);
            var since = Volatile.Read(ref _busySince);
            Require(since == 0 || since != previous);
            previous = since;
        }
    }

    /// <summary>The callbacks need no lock, because each ends long before the next.</summary>
    private async Task Tick()
    {
        await using var timer = new Timer(_ => _ticks.Add(_count), null, Limit, Limit);
        await Task.Delay(Timeout.Infinite);
    }
}
