using System;
using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>
/// A simulated machine. Holds the state that outlives a process (disks, host name, wall clock) and at most
/// one running incarnation of the process.
/// </summary>
public sealed class SimNode : IWork
{
    private const int FirstEphemeralPort = 32_768;
    private const int EphemeralPortCount = 28_232;

    private readonly World _world;
    private readonly Action<IShard> _boot;
    private readonly List<SimDisk> _disks = [];
    private readonly NodeClock _dateClock;
    private readonly long _driftPpm;
    private int _portsTaken;
    private long _wallOffsetMsMax = long.MinValue;
    private long _wallOffsetMsMin = long.MaxValue;
    private long _startKey = -1;    // time of the last start, made unique; seeds the random streams

    internal SimNode(World world, NodeId id, Action<IShard> boot, NodeOptions options)
    {
        _world = world;
        _boot = boot;
        (Id, YieldPercent) = (id, options.YieldPercent);
        Host = options.Host.Length > 0 ? options.Host : HostOf(id);
        var chance = world.Stream("node-clock", id.Value);
        var offsetMs = chance.Between(-world.Options.WallOffsetMsMax, world.Options.WallOffsetMsMax);
        var driftPpm = chance.Between(-world.Options.DriftPpmMax, world.Options.DriftPpmMax);
        WallOffsetMs = options.WallOffsetMs ?? offsetMs;
        _driftPpm = options.DriftPpm ?? driftPpm;
        _dateClock = new NodeClock(default, _driftPpm);
        Invariant.Assert(options.DiskNames.Count > 0);
        for (var index = 0; index < options.DiskNames.Count; index++)
        {
            _disks.Add(new SimDisk(world, this, index, options.DiskNames[index], options.IgnoresCase));
        }
    }

    public NodeId Id { get; }

    /// <inheritdoc cref="NodeOptions.YieldPercent"/>
    internal int YieldPercent { get; set; }

    /// <summary>The limits of the node's next start. Its use of memory is not simulated.</summary>
    internal MemoryBudget Memory { get; set; } = MemoryBudget.Ample;

    internal MemoryPressure Pressure { get; set; }

    public string Host { get; }

    /// <summary>Returns the default host name.</summary>
    internal static string HostOf(NodeId id) => $"n{id}";

    /// <summary>One disk per log directory. Disks keep their contents across restarts.</summary>
    public IReadOnlyList<SimDisk> Disks => _disks;

    /// <summary>Whether a fault has ever changed a file of the node, or failed a disk operation.</summary>
    internal bool HasHurtDisk => _disks.Exists(static disk => disk.IsTampered || disk.HasRefused);

    /// <summary>The live incarnation; null while the node is down.</summary>
    public SimShard? Shard { get; private set; }

    /// <summary>A view of the running program's state; null if it offers none or is down.</summary>
    public INodeView? View { get; set; }

    /// <summary>How many incarnations there have been.</summary>
    public int Incarnation { get; private set; }

    /// <summary>
    /// False from a power cut until the next start. Meanwhile the machine sends nothing, not even a
    /// connection refusal.
    /// </summary>
    public bool IsMachineUp { get; private set; } = true;

    /// <summary>
    /// The error of the wall clock, in milliseconds. Setting it does not affect the monotonic clock.
    /// </summary>
    public long WallOffsetMs
    {
        get;
        set
        {
            field = value;
            _wallOffsetMsMax = Math.Max(_wallOffsetMsMax, value);
            _wallOffsetMsMin = Math.Min(_wallOffsetMsMin, value);
        }
    }

    /// <summary>The machine's wall clock, in milliseconds since 1970.</summary>
    public long WallMs =>
        _world.Options.StartWallMs + WallOffsetMs + _dateClock.LocalAt(_world.Now).Ticks / Instant.TicksPerMs;

    /// <summary>The end of the process's current or last pause; 0 if it was never paused.</summary>
    public Instant PausedUntil => Shard?.PausedUntil ?? default;

    /// <summary>Called when a pause begins or is extended.</summary>
    internal Action? Paused { get; set; }

    internal bool IsPaused => PausedUntil > _world.Now;

    /// <summary>The number of active faults that make the node refuse new connections.</summary>
    public int ConnectRefusals { get; set; }

    internal RestartBlock RestartBlock { get; } = new();

    /// <summary>An upper bound of all times that the wall clock has shown so far.</summary>
    public long WallMsMax => WallMs - WallOffsetMs + _wallOffsetMsMax;

    /// <summary>The time that the wall clock would show now with the lowest offset it has ever had.</summary>
    public long WallMsMin => WallMs - WallOffsetMs + _wallOffsetMsMin;

    /// <summary>The number of power cuts. Each makes the kernel forget all connections.</summary>
    internal int PowerCuts { get; private set; }

    /// <summary>Boots an incarnation. The token is the incarnation's number.</summary>
    public void Run(long token)
    {
        Invariant.Assert(Shard is not null && Shard.Incarnation == token);
        _boot(Shard);
    }

    internal void Start()
    {
        Invariant.Assert(Shard is null);
        IsMachineUp = true;
        Incarnation++;
        _startKey = Math.Max(_startKey + 1, _world.Now.Ticks);
        Shard = new SimShard(_world, this, new NodeClock(_world.Now, _driftPpm), Incarnation, _startKey);
        _world.Trace.Fact(Id, new NodeStarted(Incarnation));
        _world.Push(_world.Now, new SimEvent(Shard, this, Incarnation, SimEventKind.Boot));
    }

    internal void Crash(CrashKind kind, CrashDamage damage = CrashDamage.Drawn)
    {
        Invariant.Assert(IsMachineUp && (Shard is not null || kind == CrashKind.PowerCut));
        var dead = Shard;
        Shard = null;
        View = null;
        IsMachineUp = kind == CrashKind.Process;
        PowerCuts += kind == CrashKind.PowerCut ? 1 : 0;
        var droppedCount = dead is null ? 0 : dead.Die(kind);
        foreach (var disk in _disks)
        {
            disk.Crash(kind, damage);
        }
        _world.Trace.Fact(Id, new NodeCrashed(dead?.Incarnation ?? 0, kind, droppedCount));
    }

    /// <summary>
    /// Pauses the process. Work that becomes due meanwhile runs in order when the pause ends.
    /// </summary>
    internal void Pause(Instant until)
    {
        if (Shard is { } shard && until > shard.PausedUntil)
        {
            shard.PausedUntil = until;
            _world.Postpone(shard, until);
            Paused?.Invoke();
        }
    }

    internal int TakeEphemeralPort() => FirstEphemeralPort + _portsTaken++ % EphemeralPortCount;
}

/// <summary>The options of one simulated machine.</summary>
public sealed record NodeOptions
{
    /// <summary>The host name. If empty, it is "n" followed by the node id.</summary>
    public string Host { get; init; } = "";

    /// <summary>The names of the log directories; at least one.</summary>
    public IReadOnlyList<string> DiskNames { get; init; } = ["data"];

    /// <summary>Whether the file systems are case-insensitive.</summary>
    public bool IgnoresCase { get; init; }

    /// <summary>The error of the wall clock, in milliseconds; random if null.</summary>
    public long? WallOffsetMs { get; init; }

    /// <summary>How much too fast the clock runs, in parts per million; random if null.</summary>
    public long? DriftPpm { get; init; }

    /// <summary>How often long work pauses where it can, in percent.</summary>
    internal int YieldPercent { get; init; }
}
