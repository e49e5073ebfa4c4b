using System;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;

namespace Testbed.Testing.Simulation.Threads;

/// <summary>The clocks and timers of a service's machine. Timer callbacks run as fibers.</summary>
internal sealed class VirtualTime(ServiceProcess process) : TimeProvider
{
    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    private long LagTicks => process.Watcher?.ClockLagTicks ?? 0;

    public override DateTimeOffset GetUtcNow() =>
        DateTimeOffset.FromUnixTimeMilliseconds(process.Shard.WallMs).AddTicks(-LagTicks);

    /// <summary>The machine has been up for a day, because programs take 0 for "long ago".</summary>
    public override long GetTimestamp() => TimeSpan.TicksPerDay + process.Shard.Now.Ticks - LagTicks;

    public override ITimer CreateTimer(
        TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var context = ExecutionContext.Capture();
        var timer = new VirtualTimer(
            process,
            IsTimeout(state),
            context is null ? () =>
                callback(state) : () => ExecutionContext.Run(context, callback.Invoke, state));
        if (timer.Change(dueTime, period))
        {
            process.Timers.Add(timer);
        }
        return timer;
    }

    /// <summary>Recognizes the timers of cancellation sources and of Task.WaitAsync.</summary>
    private static bool IsTimeout(object? state) =>
        state is CancellationTokenSource
            || (state is Task && state.GetType().Name == "CancellationPromise`1");

    private sealed class VirtualTimer(ServiceProcess process, bool isTimeout, Action callback) : ITimer, IWork
    {
        private TimerId _timer;
        private TimeSpan _period;
        private bool _isDisposed;
        private PendingTimer? _pending;
        private CausalStamp? _cause;
        private long _causingTicks;    // see Fiber.CausingTimerTicks
        private Fiber? _lastTick;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            ArgumentOutOfRangeException.ThrowIfLessThan((long)dueTime.TotalMilliseconds, -1, nameof(dueTime));
            ArgumentOutOfRangeException.ThrowIfLessThan((long)period.TotalMilliseconds, -1, nameof(period));
            if (_isDisposed || process.IsOver || !process.Scheduler.IsUnderControl)
            {
                return false;
            }
            process.Shard.Cancel(_timer);
            _period = period;
            _timer = dueTime == Timeout.InfiniteTimeSpan
                ? default
                : process.Shard.SetTimer(new Instant(process.Shard.Now.Ticks + dueTime.Ticks), this, 0);
            Announce(dueTime);
            return true;
        }

        public void Run(long token)
        {
            var expired = _pending;
            process.Scheduler.Timers?.Remove(expired, hasExpired: true);
            Change(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan, _period);
            var tick = process.SpawnTask(callback);
            tick.Work = expired?.Tick;
            tick.CausingTimerTicks = _causingTicks;
            tick.Causes?.Join(_cause);
            tick.Causes?.Join(_lastTick is { HasEnded: true } ? _lastTick.Causes?.Stamp : null);
            _lastTick = tick;
        }

        /// <summary>Does nothing on a finalizer's thread, because a run cannot repeat that moment.</summary>
        public void Dispose()
        {
            if (Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan))
            {
                _isDisposed = true;
                process.Timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        /// <summary>Tells the search for races about the new due time.</summary>
        private void Announce(TimeSpan dueTime)
        {
            var (timers, setter) = (process.Scheduler.Timers, Fiber.Current);
            timers?.Remove(_pending, hasExpired: false);
            _pending = dueTime > TimeSpan.Zero ? timers?.Add(process, dueTime.Ticks, isTimeout) : null;
            _cause = setter?.Causes?.Stamp ?? _cause;
            _causingTicks = dueTime.Ticks > PendingTimers.SliceTicks
                ? dueTime.Ticks
                : setter?.CausingTimerTicks ?? _causingTicks;
        }
    }
}
