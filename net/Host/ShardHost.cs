using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Security.Cryptography;
using System.Threading;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Log;

namespace Testbed.Net;

/// <summary>
/// Runs a shard's event loop on a dedicated thread. The engine, its timers and its sockets all run on this
/// thread; other threads only post work. Each loop iteration (turn) runs queued work, fires due timers and
/// flushes connections with vectored sends. It then waits for a socket, posted work or the next timer.
/// </summary>
/// <remarks>
/// An unhandled exception in a unit of work stops the shard, and no engine code runs afterwards. Whenever the
/// shard stops, sockets are closed without notifying the engine, as in a crash, and disks finish their queued
/// operations.
/// </remarks>
public sealed class ShardHost : IShard
{
    private readonly WorkQueue _queue = new();
    private readonly Inbox _inbox = new();
    private readonly Outbox _outbox = new();
    private readonly TurnMeter _turns = new();
    private readonly EventHeap<WorkItem> _timers = new();
    private readonly Dictionary<string, Prng> _streams = new(StringComparer.Ordinal);
    private readonly TaskCompletionSource<Exception?> _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly long _beganAt = Stopwatch.GetTimestamp();
    private readonly Action<Span<byte>> _fillSecret;
    private readonly ulong _seed;
    private readonly IPoller _poller;
    private readonly SocketNetwork _network;
    private readonly FileDisk[] _disks;
    private readonly BufferPool _buffers;
    private readonly MemoryBudget _memory;
    private readonly HeapWatch _heap;
    private Action<IShard>? _boot;         // set once by Start
    private int _threadId;                 // 0 until the shard thread runs
    private volatile bool _isStopping;
    private Exception? _failureElsewhere;  // the exception with which another thread stopped the shard
    private Instant? _givesUpAt;           // at shutdown, the deadline for waiting for file descriptors
    private bool _isNowRead;               // _now is valid for the current unit of work
    private Instant _now;

    /// <summary>Creates the shard without starting its thread or opening its log directories.</summary>
    public ShardHost(ShardOptions options)
    {
        Id = options.Id;
        BootId = MachineBoot.Id is "" && options.IsTemporary ? "temporary" : MachineBoot.Id;
        Trace = options.Trace;
        _memory = options.Memory;
        _buffers = new(Math.Min(options.RetainedBufferBytesMax, _memory.CacheBytes), poison: false);
        _fillSecret = options.Portable ? RandomNumberGenerator.Fill : SystemRandom.Fill;
        Span<byte> seed = stackalloc byte[sizeof(ulong)];
        FillSecret(seed);
        _seed = BinaryPrimitives.ReadUInt64LittleEndian(seed);
        Descriptors = new Descriptors(options.Portable);
        _poller = options.Portable ? new SelectPoller()
            : OperatingSystem.IsLinux() ? new EpollPoller()
            : throw new PlatformNotSupportedException("Set ShardOptions.Portable to true outside Linux.");
        _network = new SocketNetwork(this, _poller, options);
        NetworkShards = new NetworkShards(this, options);
        _heap = new HeapWatch(
            _memory, () => _buffers.AllocatedBytes + NetworkShards.BufferBytes, new GarbageCollector());
        _disks = new FileDisk[options.LogDirectories.Count];
        for (var i = 0; i < _disks.Length; i++)
        {
            _disks[i] = new FileDisk(this, options.LogDirectories[i], options.Portable, options.IsTemporary);
        }
        Disks = OperatingSystem.IsWindows()
            ? Array.ConvertAll(_disks, it => WindowsDisk.Over(this, it))
            : _disks;
    }

    public ShardId Id { get; }

    /// <summary>The monotonic time. It is read on first use in a unit of work and then stays fixed.</summary>
    public Instant Now
    {
        get
        {
            if (!_isNowRead)
            {
                _now = new Instant(ReadWorkClock());
                _isNowRead = true;
            }
            return _now;
        }
    }

    public long WallMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    public string BootId { get; }

    public int CoreCount => Environment.ProcessorCount;

    public long BusyTicks => _turns.BusyTicks + Now.Ticks - _turns.BeganTicks;

    public INetwork Network => _network;

    public IReadOnlyList<IDisk> Disks { get; }

    public IBuffers Buffers => _buffers;

    public ITrace Trace { get; }

    /// <summary>
    /// Completes when the shard has stopped and closed its sockets and files. The result is null after
    /// <see cref="Stop"/>, or the exception that stopped the shard.
    /// </summary>
    public Task<Exception?> Completion => _completion.Task;

    /// <summary>Starts the thread, which runs <paramref name="boot"/> first. Call this only once.</summary>
    public void Start(Action<IShard> boot)
    {
        Invariant.Assert(_boot is null);
        _boot = boot;
        new Thread(RunToTheEnd) { IsBackground = true, Name = $"shard {Id.Node.Value}.{Id.Index}" }.Start();
    }

    /// <summary>
    /// Stops the shard after the current unit of work and drops the queued work. Thread-safe and idempotent.
    /// </summary>
    public void Stop()
    {
        _isStopping = true;
        _poller.Wake();
    }

    /// <summary>
    /// Runs <paramref name="action"/> on the shard, unless the shard stops first. Thread-safe.
    /// </summary>
    public void Post(Action action) => Post(new ActionWork(action), 0);

    public Prng Random(string use)
    {
        if (!_streams.TryGetValue(use, out var stream))
        {
            stream = Prng.ForUse(_seed, Id.Node, use);
            _streams.Add(use, stream);
        }
        return stream;
    }

    public void FillSecret(Span<byte> bytes) => _fillSecret(bytes);

    public long ReadWorkClock() => Stopwatch.GetElapsedTime(_beganAt).Ticks;

    /// <summary>
    /// Queues a unit of work. Thread-safe; calls on the shard thread bypass the concurrent queue.
    /// </summary>
    public void Post(IWork work, long token)
    {
        if (IsOnShard)
        {
            _queue.Enqueue(new WorkItem(work, token));
        }
        else if (!_isStopping && _inbox.Put(new WorkItem(work, token)))
        {
            _poller.Wake();
        }
    }

    public TimerId SetTimer(Instant due, IWork work, long token)
    {
        Invariant.Assert(IsOnShard);
        var handle = _timers.Push(due, new WorkItem(work, token));
        return new TimerId(handle.Slot, handle.Version);
    }

    public bool Cancel(TimerId timer)
    {
        Invariant.Assert(IsOnShard);
        return _timers.Remove(new HeapHandle(timer.Slot, timer.Version));
    }

    public IShard? StartNetworkShard() => NetworkShards.Start();

    public void SendTo(IShard other, Action message) => SendTo((ShardHost)other, new ActionWork(message), 0);

    void IShard.PostAfterReceive(IWork work, long token)
    {
        Invariant.Assert(IsOnShard);
        _queue.EnqueueAfterReceive(new WorkItem(work, token));
    }

    MemoryBudget IShard.Memory => _memory;

    int IShard.OpenLogsMax => Descriptors.LogsMax;

    MemoryPressure IShard.MeasurePressure(long passingBytes, long freedBytes) =>
        _heap.Measure(Now, passingBytes, freedBytes);

    bool IShard.ShouldYield() => Now.PlusMs(NetLimits.UnbrokenWorkMs).Ticks < ReadWorkClock();

    internal Descriptors Descriptors { get; }

    internal NetworkShards NetworkShards { get; }

    internal bool IsOnShard => Environment.CurrentManagedThreadId == _threadId;

    internal bool IsStopping => _isStopping;

    /// <summary>Clears the cached <see cref="Now"/>. Call this before every call into the engine.</summary>
    internal void BeginUnit() => _isNowRead = false;

    /// <summary>Queues work for another shard. It leaves with the other messages of this turn.</summary>
    internal void SendTo(ShardHost other, IWork work, long token)
    {
        Invariant.Assert(IsOnShard);
        _outbox.Add(other, new WorkItem(work, token));
    }

    internal void SendMessages()
    {
        StoreNumbers();    // another shard may send a response at once
        _outbox.Send();
    }

    /// <summary>Returns the load of this shard and of its network shards. Thread-safe.</summary>
    internal List<ShardLoad> ReadLoads() =>
    [
        .. NetworkShards.Started.Prepend(this).Select(it => it._turns.Read(it.Id.Index, it.ReadWorkClock())),
    ];

    /// <summary>Writes the <see cref="KeptNumbers"/> that have grown. Call this before every send.</summary>
    internal void StoreNumbers()
    {
        foreach (var disk in _disks)
        {
            disk.StoreNumbers();
        }
    }

    /// <summary>
    /// Called when the node begins to shut down. Limits how long the disks may still wait for file
    /// descriptors.
    /// </summary>
    internal void BeginStop() => _givesUpAt = Now.PlusMs(NetLimits.StopWithoutDescriptorsMs);

    /// <summary>
    /// Called when a disk lacks a file descriptor. Asks the engine to close idle files on all disks, and
    /// stops the shard if the shutdown deadline has passed.
    /// </summary>
    internal void OnDescriptorsAwaited()
    {
        foreach (var disk in _disks)
        {
            if (disk.IdleCloser is { } closer)
            {
                Post(closer, 0);
            }
        }
        if (_givesUpAt <= Now)
        {
            Stop();
        }
    }

    /// <summary>Stops the shard with an exception that a helper thread could not handle.</summary>
    internal void Fail(Exception error)
    {
        Interlocked.CompareExchange(ref _failureElsewhere, error, null);
        Stop();
    }

    private void RunToTheEnd()
    {
        _threadId = Environment.CurrentManagedThreadId;
        var error = FirstError(
            RunTurns, SendMessages, _network.Abandon, NetworkShards.Stop, StopDisks, _poller.Dispose);
        _completion.SetResult(error ?? Volatile.Read(ref _failureElsewhere));
    }

    /// <summary>Runs all steps, even if some throw. Returns the first exception, or null.</summary>
    private static Exception? FirstError(params ReadOnlySpan<Action> steps)
    {
        Exception? first = null;
        foreach (var step in steps)
        {
            try
            {
                step();
            }
            catch (Exception error)
            {
                first ??= error;
            }
        }
        return first;
    }

    private void RunTurns()
    {
        try
        {
            BeginUnit();
            _boot!(this);
            while (!_isStopping)
            {
                Turn();
            }
        }
        finally
        {
            _isStopping = true;
        }
    }

    /// <summary>Runs one iteration of the loop. A boot action that never returns may call it.</summary>
    internal void Turn()
    {
        RunDueWork();
        _queue.OnReceiving();
        var waitMs = WaitMs();
        var endedTicks = ReadWorkClock();
        _turns.End(endedTicks);
        var ready = _poller.Wait(waitMs);
        _turns.Begin(waitMs == 0 ? endedTicks : ReadWorkClock());
        _inbox.BeAwake();
        var pauseAtMs = Environment.TickCount64 + NetLimits.UnbrokenWorkMs;
        for (var i = 0; i < ready && !_isStopping; i++)
        {
            if (i > 0 && Environment.TickCount64 > pauseAtMs)
            {
                RunDueWork();    // a crowd of ready sockets must not hold up timers and responses
                pauseAtMs = Environment.TickCount64 + NetLimits.UnbrokenWorkMs;
            }
            if (_poller.TryReady(i, out var target, out var events))
            {
                target.OnReady(events);
            }
        }
    }

    private void RunDueWork()
    {
        var budget = RunQueue(NetLimits.UnitsPerTurn);
        if (_queue.TryReleaseReceived())
        {
            RunQueue(budget);
        }
        FireTimers();
        SendMessages();
        _network.FlushDirty();
        StoreNumbers();
    }

    /// <summary>Runs at most this many units of work, or fewer long ones. Returns the rest.</summary>
    private int RunQueue(int budget)
    {
        for (var i = 0; i < budget && _inbox.TryTake(out var arrived); i++)
        {
            _queue.Enqueue(arrived);
        }
        var endMs = Environment.TickCount64 + NetLimits.UnbrokenWorkMs;    // a coarse clock, which is cheap
        while (budget > 0 && !_isStopping && _queue.TryDequeue(out var item))
        {
            BeginUnit();
            item.Work.Run(item.Token);
            budget = Environment.TickCount64 > endMs ? 0 : budget - 1;
        }
        return budget;
    }

    /// <summary>
    /// Fires the timers that are due. The loop is bounded, so that callbacks that set new timers cannot
    /// prolong the iteration indefinitely.
    /// </summary>
    private void FireTimers()
    {
        if (_timers.Count == 0)
        {
            return;
        }
        BeginUnit();
        var now = Now;
        for (var budget = _timers.Count; budget > 0 && !_isStopping && _timers.NextDue <= now; budget--)
        {
            _timers.TryPop(out _, out var item);
            BeginUnit();
            item.Work.Run(item.Token);
        }
    }

    /// <summary>
    /// Returns the poll timeout: 0 if work is pending, -1 for no timeout. Sets the inbox's sleeping flag
    /// before it returns a nonzero timeout.
    /// </summary>
    private int WaitMs()
    {
        if (_isStopping || !_queue.IsEmpty || !_outbox.IsEmpty || _network.HasDirty)
        {
            return 0;
        }
        var waitMs = -1;
        if (_timers.Count > 0)
        {
            BeginUnit();
            var left = _timers.NextDue.Ticks - Now.Ticks;
            waitMs = left <= 0 ? 0 : (int)Math.Min(NetLimits.WaitMaxMs, (left - 1) / Instant.TicksPerMs + 1);
        }
        return waitMs == 0 || !_inbox.TryFallAsleep() ? 0 : waitMs;
    }

    private void StopDisks()
    {
        foreach (var disk in _disks)
        {
            disk.Stop();
        }
    }
}
