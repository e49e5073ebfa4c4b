using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;

namespace Testbed.Sim.Faults;

/// <summary>
/// Picks random parameters for one fault from the plan's nodes, clients and disks, using the fault's own
/// random stream.
/// </summary>
internal sealed class FaultDraw(
    Prng random, IReadOnlyList<int> brokers, IReadOnlyList<int> clients, IReadOnlyList<string> disks,
    long lastingMsMax)
{
    private static ReadOnlySpan<DiskRequestKind> Operations =>
        [DiskRequestKind.Write, DiskRequestKind.Sync, DiskRequestKind.Read, DiskRequestKind.Rename];

    /// <summary>
    /// The disk operations that a starting node performs before and while it opens its logs.
    /// </summary>
    private static ReadOnlySpan<DiskRequestKind> OperationsOfStart =>
    [
        DiskRequestKind.Delete, DiskRequestKind.SyncDirectory, DiskRequestKind.Open, DiskRequestKind.List,
        DiskRequestKind.Read, DiskRequestKind.Sync,
    ];

    private static ImmutableArray<string> Suffixes { get; } =
        [".index", ".timeindex", ".snapshot", "checkpoint", SyncJournal.FileName];

    /// <summary>The client APIs to pick from, weighted towards those that change state.</summary>
    private static ReadOnlySpan<ApiKey> Apis =>
    [
        ApiKey.Produce, ApiKey.Produce, ApiKey.Fetch, ApiKey.InitProducerId, ApiKey.CreateTopics,
        ApiKey.ListOffsets,
    ];

    private static ImmutableArray<Func<FaultDraw, Fault>> Companions { get; } =
    [
        PowerCut.Draw, PowerCut.Draw, ProcessCrash.Draw, ProcessCrash.Draw, TornSector.Draw,
        LostDirectoryEntry.Draw, Restart.Draw, ConnectionReset.Draw, IoErrorOnce.Draw, Pause.Draw,
    ];

    public Prng Random => random;

    public IReadOnlyList<int> Brokers => brokers;

    public string Disk() => disks[random.Below(disks.Count)];

    /// <summary>Picks the kind of disk operation that fails.</summary>
    public DiskRequestKind Operation() => Operations[random.Below(Operations.Length)];

    /// <summary>Picks the kind of disk operation that fails while a node starts.</summary>
    public DiskRequestKind OperationOfStart() => OperationsOfStart[random.Below(OperationsOfStart.Length)];

    /// <summary>Picks a file name suffix, which is ".log" two times in three.</summary>
    public string FileSuffix()
    {
        var (isSegment, other) = (random.Chance(2, 3), random.Below(Suffixes.Length));
        return isSegment ? ".log" : Suffixes[other];
    }

    /// <summary>Picks an API that clients call on brokers.</summary>
    public ApiKey Api() => Apis[random.Below(Apis.Length)];

    /// <summary>Picks a short fault to combine with another fault.</summary>
    public Fault Companion()
    {
        var draw = Companions[random.Below(Companions.Length)];
        return draw(this);
    }

    public int Broker() => brokers[random.Below(brokers.Count)];

    /// <summary>Picks a broker or a client, with equal probability.</summary>
    public int AnyNode() =>
        clients.Count > 0 && random.Chance(1, 2) ? clients[random.Below(clients.Count)] : Broker();

    /// <summary>Picks a broker or client that communicates with <paramref name="node"/>.</summary>
    public int PeerOf(int node)
    {
        var peers = brokers.Contains(node) ? brokers.Concat(clients) : brokers;
        var others = peers.Where(peer => peer != node).ToList();
        return others.Count > 0 ? others[random.Below(others.Count)] : node;
    }

    /// <summary>Picks a duration: usually short, sometimes up to the maximum.</summary>
    public long LastingMs()
    {
        var ms = random.Chance(1, 3) ? lastingMsMax : Math.Max(lastingMsMax / 8, 2);
        return random.Between(1, ms);
    }
}
