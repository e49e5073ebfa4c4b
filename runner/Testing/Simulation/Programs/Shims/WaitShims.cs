using System;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Testing.Simulation.Matching;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Programs;

/// <summary>Keeps real time out of waits and locks.</summary>
[Replaces(typeof(SemaphoreSlim))]
internal static class WaitShims
{
    private const string Waits = "System.Threading.*::Wait|WaitAll|WaitAny|WaitOne|SignalAndWait|TryEnter*";
    private const string Collections = "System.Collections.Concurrent.BlockingCollection`1::Try*";
    private const string Locks = "System.Threading.Monitor|System.Threading.Lock";
    private const int FreeSpins = 10;
    private const int SpinMsMax = 20;

    /// <summary>The runtime subtracts real time from a timeout, so the fiber keeps the deadline.</summary>
    [FiltersArgument("millisecondsTimeout", Waits, Collections)]
    public static int Exact(int ms)
    {
        if (ms <= 0 || Fiber.Current is not { } fiber)
        {
            return ms;
        }
        fiber.Deadline = fiber.Process.Shard.Now.PlusMs(ms);
        return ServiceContext.UntilDeadlineMs;
    }

    [FiltersArgument("timeout", Waits, Collections)]
    public static TimeSpan Exact(TimeSpan time) => time.TotalMilliseconds is > 0 and <= int.MaxValue
        ? TimeSpan.FromMilliseconds(Exact((int)Timeouts.Ms(time)))
        : time;

    [FiltersArgument("obj|self", $"{Locks}::Enter*")]
    public static object? BeforeEnter(object? gate)
    {
        if (gate is not null && Fiber.Current is { } fiber)
        {
            fiber.Process.Scheduler.Locks.AwaitTurn(fiber, gate);
        }
        return BeforeTryEnter(gate);
    }

    [FiltersArgument("obj|self", $"{Locks}::TryEnter")]
    public static object? BeforeTryEnter(object? gate)
    {
        if (gate is not null && Fiber.Current is { } fiber)
        {
            FiberLocks.Note(fiber, gate);
        }
        return gate;
    }

    /// <summary>A name would be shared with all processes of the real machine.</summary>
    [FiltersArgument("name", "System.Threading.Mutex|System.Threading.Semaphore|*.EventWaitHandle::.ctor")]
    public static string? WithoutName(string? name) => null;

    public static bool Wait(SemaphoreSlim self, int ms) => Wait(self, ms, default);

    public static bool Wait(SemaphoreSlim self, TimeSpan time) => Wait(self, time, default);

    public static bool Wait(SemaphoreSlim self, int ms, CancellationToken token) =>
        Wait(self, TimeSpan.FromMilliseconds(ms), token);

    /// <summary>After an asynchronous waiter, the runtime would start a real timer.</summary>
    public static bool Wait(SemaphoreSlim self, TimeSpan time, CancellationToken token)
    {
        if (time != TimeSpan.FromMilliseconds(ServiceContext.UntilDeadlineMs) || self.CurrentCount > 0
            || Fiber.Current is not { Deadline: { } deadline } fiber)
        {
            return self.Wait(time, token);
        }
        var left = TimeSpan.FromMilliseconds(deadline.MsSince(fiber.Process.Shard.Now));
        var wait = WaitAsync(self, left, token);

        // Dispose forgets the asynchronous waiters, but a blocked thread still wakes up.
        fiber.Process.WaitUntil(() => wait.IsCompleted
            || ((token.IsCancellationRequested || fiber.Process.Shard.Now >= deadline)
                && PrivateFields.IsDisposed(self)));
        if (!wait.IsCompleted)
        {
            token.ThrowIfCancellationRequested();
        }
        return wait.IsCompleted && wait.GetAwaiter().GetResult();
    }

    public static Task<bool> WaitAsync(SemaphoreSlim self, int ms) => WaitAsync(self, ms, default);

    public static Task<bool> WaitAsync(SemaphoreSlim self, TimeSpan time) => WaitAsync(self, time, default);

    public static Task<bool> WaitAsync(SemaphoreSlim self, int ms, CancellationToken token) =>
        WaitAsync(self, TimeSpan.FromMilliseconds(ms), token);

    public static async Task<bool> WaitAsync(SemaphoreSlim self, TimeSpan time, CancellationToken token)
    {
        if (time <= TimeSpan.Zero || self.CurrentCount > 0)
        {
            return await self.WaitAsync(time, token);
        }
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(token);
        CancellationShims.WithTimer(timeout).CancelAfter(time);
        var wait = self.WaitAsync(timeout.Token);
        await wait.ConfigureAwait(ContextShims.KeepContext(ConfigureAwaitOptions.SuppressThrowing));
        if (wait.IsCanceled)
        {
            token.ThrowIfCancellationRequested();
        }
        return !wait.IsCanceled;
    }

    /// <summary>The owner may be held, and a real spin would never let it go on.</summary>
    [Replaces(typeof(SpinLock))]
    public static void Enter(ref SpinLock self, ref bool isTaken)
    {
        var spin = default(SpinWait);
        for (self.TryEnter(ref isTaken); !isTaken; self.TryEnter(ref isTaken))
        {
            SpinOnce(ref spin);
        }
    }

    [Replaces(typeof(SpinWait))]
    public static void SpinOnce(ref SpinWait self, int sleepThreshold) => SpinOnce(ref self);

    /// <summary>The first spins take no time, as on a real machine with several processors.</summary>
    [Replaces(typeof(SpinWait))]
    public static void SpinOnce(ref SpinWait self)
    {
        self.SpinOnce(sleep1Threshold: -1);
        if (!get_NextSpinWillYield(ref self) || Fiber.Current is null)
        {
            return;
        }
        ThreadShims.Sleep(Math.Min(self.Count - FreeSpins, SpinMsMax));
    }

    [Replaces(typeof(SpinWait))]
    public static bool get_NextSpinWillYield(ref SpinWait self) => self.Count >= FreeSpins;

    [Replaces(typeof(SpinWait))]
    public static void SpinUntil(Func<bool> condition) => SpinUntil(condition, Timeout.Infinite);

    [Replaces(typeof(SpinWait))]
    public static bool SpinUntil(Func<bool> condition, int ms) =>
        SpinUntil(condition, TimeSpan.FromMilliseconds(ms));

    [Replaces(typeof(SpinWait))]
    public static bool SpinUntil(Func<bool> condition, TimeSpan time)
    {
        for (var leftMs = Timeouts.Ms(time); !condition(); leftMs -= SpinMsMax)
        {
            if (leftMs <= 0)
            {
                return false;
            }
            ThreadShims.Sleep((int)Math.Min(leftMs, SpinMsMax));
        }
        return true;
    }
}
