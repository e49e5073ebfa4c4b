using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;

namespace Testbed.Testing.Simulation.Protocols;

/// <summary>A node of a protocol over all its starts.</summary>
internal sealed class NodeMachine(
    ProtocolRun run, string name, NodeId id, Func<NodeIncarnation, EngineTask> main) : IDiskFaults
{
    public ProtocolRun Run => run;

    public string Name => name;

    public NodeId Id => id;

    public required IReadOnlyList<string> Peers { get; init; }

    public required bool IsClient { get; init; }

    public SimNode Node => field ??= run.World.Node(id);

    /// <summary>The latest start, which may have crashed; null before the first.</summary>
    public NodeIncarnation? Process { get; private set; }

    /// <inheritdoc cref="ValueFile" path="/param[@name='written']"/>
    public List<(string Name, object? Value)> Written { get; } = [];

    /// <summary>The messages that were sent to the node before the faults closed, by their type.</summary>
    public OrderedDictionary<string, List<Letter>> Addressed { get; } = [];

    /// <summary>The time by which the next sync is late.</summary>
    public long SlowSyncMs { get; set; }

    public void OnBoot(IShard shard)
    {
        Process = new NodeIncarnation(this, (SimShard)shard);
        _ = Process.Boot(main);
    }

    public void Remember(Letter letter)
    {
        if (!Addressed.TryGetValue(letter.Type, out var letters))
        {
            Addressed[letter.Type] = letters = [];
        }
        letters.Add(letter);
    }

    /// <summary>Returns the last message from the sender that is at least so old, or null.</summary>
    public Letter? OldLetter(NodeMachine from, long ageMs) => Addressed.Values
        .Select(all => all.FindLast(one => one.From == from && run.World.Now.MsSince(one.SentAt) >= ageMs))
        .OfType<Letter>()
        .MaxBy(static one => one.SentAt);

    /// <summary>Has no drift, because the error of a wall clock stays within its bound.</summary>
    public DateTimeOffset ReadWallClock()
    {
        run.Census.ReadsWallClock = true;
        return DateTimeOffset.FromUnixTimeMilliseconds(run.World.Options.StartWallMs + Node.WallOffsetMs)
            .AddTicks(run.World.Now.Ticks);
    }

    public DiskFault Decide(in DiskRequest request)
    {
        if (request.Kind != DiskRequestKind.Sync)
        {
            return DiskFault.None;
        }
        (var ms, SlowSyncMs) = (SlowSyncMs, 0);
        if (ms > 0)
        {
            run.Faults.LastUntil(run.World.Now.PlusMs(ms));
        }
        return new DiskFault(ExtraTicks: ms * Instant.TicksPerMs);
    }
}
