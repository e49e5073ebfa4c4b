using System;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>The options of a simulation. Together with the nodes, they determine a run completely.</summary>
public sealed record WorldOptions
{
    public ulong Seed { get; init; }

    /// <summary>
    /// The wall-clock time at the start, in milliseconds since 1970; by default 2024-01-01 00:00 UTC.
    /// </summary>
    public long StartWallMs { get; init; } = 1_704_067_200_000;

    /// <summary>The largest initial error of a node's wall clock, in either direction.</summary>
    public long WallOffsetMsMax { get; init; } = 500;

    /// <summary>The largest drift of a node's clock, in parts per million, in either direction.</summary>
    public long DriftPpmMax { get; init; }

    /// <summary>
    /// The longest delay before a shard runs work that it posted to itself, in ticks of 100 ns. Posts always
    /// keep their order.
    /// </summary>
    public long PostDelayTicksMax { get; init; }

    /// <summary>
    /// The longest delay of a reordered event, in ticks of 100 ns; 0 without reordering. Oracles add it to
    /// the time that they give a node to react.
    /// </summary>
    public long LateTicksMax { get; init; }

    /// <summary>
    /// More events than this at one virtual time count as an endless loop and fail the run.
    /// </summary>
    public int EventsPerInstantMax { get; init; } = 1_000_000;

    /// <summary>The bytes of released buffers that each shard keeps for reuse.</summary>
    public long RetainedBufferBytes { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// True to derive SCRAM keys in microseconds. Such keys are of no use outside the simulation.
    /// </summary>
    internal bool HasCheapKeys { get; init; }

    /// <summary>The source of nonces for logins to real nodes; null to derive them from the seed.</summary>
    internal IShard? Secrets { get; init; }

    internal Knobs Knobs { get; init; } = Knobs.Usual;

    /// <summary>Whether a run is long enough for brokers to forget idle producers.</summary>
    internal bool MayExpireProducers { get; init; }

    /// <summary>Different iteration counts still give different keys.</summary>
    internal int KeyRounds(int iterations) =>
        HasCheapKeys ? Math.Max(1, iterations - ScramMechanism.IterationsMin + 2) : iterations;

    public NetworkOptions Network { get; init; } = new();

    public DiskOptions Disk { get; init; } = new();

    /// <summary>Creates the event queue. Each world needs its own instance.</summary>
    public Func<IEventQueue> NewQueue { get; init; } = () => new TimeOrderedQueue();
}
