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
/// thread; other threads only post work.
/// </summary>
/// <remarks>
/// An unhandled exception in a unit of work stops the shard, and no engine code runs afterwards. Whenever the
/// shard stops, sockets are closed without notifying the engine, as in a crash, and disks finish their queued
/// operations.
/// </remarks>
public sealed class ShardHost : IShard
{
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
        Loop = new EventLoop(this, _poller, _network);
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

    public long BusyTicks => Loop.Turns.BusyTicks + Now.Ticks - Loop.Turns.BeganTicks;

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
            Loop.Queue.Enqueue(new WorkItem(work, token));
        }
        else if (!_isStopping && Loop.Inbox.Put(new WorkItem(work, token)))
        {
            _poller.Wake();
        }
    }

    public TimerId SetTimer(Instant due, IWork work, long token)
    {
        Invariant.Assert(IsOnShard);
        var handle = Loop.Timers.Push(due, new WorkItem(work, token));
        return new TimerId(handle.Slot, handle.Version);
    }

    public bool Cancel(TimerId timer)
    {
        Invariant.Assert(IsOnShard);
        return Loop.Timers.Remove(new HeapHandle(timer.Slot, timer.Version));
    }

    public IShard? StartNetworkShard() => NetworkShards.Start();

    public void SendTo(IShard other, Action message) => SendTo((ShardHost)other, new ActionWork(message), 0);

    void IShard.PostAfterReceive(IWork work, long token)
    {
        Invariant.Assert(IsOnShard);
        Loop.Queue.EnqueueAfterReceive(new WorkItem(work, token));
    }

    MemoryBudget IShard.Memory => _memory;

    int IShard.OpenLogsMax => Descriptors.LogsMax;

    MemoryPressure IShard.MeasurePressure(long passingBytes, long freedBytes) =>
        _heap.Measure(Now, passingBytes, freedBytes);

    bool IShard.ShouldYield() => Now.PlusMs(NetLimits.UnbrokenWorkMs).Ticks < ReadWorkClock();

    internal Descriptors Descriptors { get; }

    internal EventLoop Loop { get; }

    internal NetworkShards NetworkShards { get; }

    internal bool IsOnShard => Environment.CurrentManagedThreadId == _threadId;

    internal bool IsStopping => _isStopping;

    /// <summary>Clears the cached <see cref="Now"/>. Call this before every call into the engine.</summary>
    internal void BeginUnit() => _isNowRead = false;

    /// <summary>Queues work for another shard. It leaves with the other messages of this turn.</summary>
    internal void SendTo(ShardHost other, IWork work, long token)
    {
        Invariant.Assert(IsOnShard);
        Loop.Outbox.Add(other, new WorkItem(work, token));
    }

    /// <summary>Returns the load of this shard and of its network shards. Thread-safe.</summary>
    internal List<ShardLoad> ReadLoads() =>
    [
        .. NetworkShards.Started.Prepend(this)
            .Select(static it => it.Loop.Turns.Read(it.Id.Index, it.ReadWorkClock())),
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
            RunTurns, Loop.SendMessages, _network.Abandon, NetworkShards.Stop, StopDisks, _poller.Dispose);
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
                Loop.Turn();
            }
        }
        finally
        {
            _isStopping = true;
        }
    }

    private void StopDisks()
    {
        foreach (var disk in _disks)
        {
            disk.Stop();
        }
    }
}
