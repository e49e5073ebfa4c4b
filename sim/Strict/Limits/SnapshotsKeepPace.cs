using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Quorum;
using Testbed.Sim.Clusters;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Strict;

/// <summary>
/// Checks the snapshots of the metadata log from both sides (KIP-630). A node takes no more of them than its
/// settings and lowered feature levels ask for, and one for each failed read of its metadata. In a quiet
/// cluster it also takes each that is due, and deletes the old ones.
/// </summary>
internal sealed class SnapshotsKeepPace(Cluster cluster, Disturbances disturbances) : IDiskWatcher
{
    private const string BytesSetting = "metadata.log.max.record.bytes.between.snapshots";
    private const long DueMs = 2_000;
    private const int KeptCount = 2;

    private readonly Dictionary<MetadataQuorum, (int Count, long CommittedBytes, int Downgrades)> _taken = [];
    private readonly Dictionary<NodeId, string?> _due = [];
    private readonly Dictionary<NodeId, int> _failedReads = [];
    private Instant _lookedAt;

    private World World => cluster.World;

    public void OnDiskDone(World world, SimDisk disk, in DiskRequest request, IoStatus status)
    {
        if (status == IoStatus.Failed && request.Kind is DiskRequestKind.Open or DiskRequestKind.Read
            && request.Path.StartsWith(MetadataQuorum.Directory, StringComparison.Ordinal))
        {
            _failedReads[disk.Node] = _failedReads.GetValueOrDefault(disk.Node) + 1;
        }
    }

    public void OnMark(NodeId node, string name)
    {
        if (name != "quorum-snapshot-begun"
            || cluster.Machine(node.Value) is not { Running.Quorum: { } quorum } machine)
        {
            return;
        }
        var intervalMs = machine.Setting("metadata.log.max.snapshot.interval.ms", 3_600_000);
        var byTime = intervalMs > 0 ? NodeClock.MsAtMost(World.Now.MsSince(default)) / intervalMs : 0;
        var count = _taken.GetValueOrDefault(quorum).Count + 1;
        var downgrades = machine.DowngradeCount;
        _taken[quorum] = (count, quorum.CommittedBytes, downgrades);
        var bySize = quorum.CommittedBytes / BytesMaxOf(machine);
        if (World.Promises.Judges(WaitPromises.TooEarly, World.Damage.ExcuseForMetadata)
            && count > byTime + bySize + downgrades + _failedReads.GetValueOrDefault(node))
        {
            var words = $"the node has taken {count} snapshots for {quorum.CommittedBytes} bytes of metadata";
            World.Fail(new BrokenPromise(WaitPromises.TooEarly, words), node);
        }
    }

    /// <summary>Fails if two looks find the same work.</summary>
    public void Look()
    {
        if (World.Now.MsSince(_lookedAt) < DueMs)
        {
            return;
        }
        var isJudged = World.Promises.Judges(WaitPromises.TooLate, disturbances.ExcuseSince(_lookedAt));
        _lookedAt = World.Now;
        foreach (var machine in cluster.Machines)
        {
            var (node, work) = (machine.Node.Id, DueWorkOf(machine));
            if (isJudged && work is not null && work == _due.GetValueOrDefault(node))
            {
                World.Fail(new BrokenPromise(WaitPromises.TooLate, $"for {DueMs} ms, {work}"), node);
            }
            _due[node] = work;
        }
    }

    private static long BytesMaxOf(BrokerMachine machine) => machine.Setting(BytesSetting, 20 * 1024 * 1024);

    /// <summary>The snapshots that a crash or a download has left stay until the next one.</summary>
    private string? DueWorkOf(BrokerMachine machine)
    {
        if (machine.Running?.Quorum is not { } quorum || !_taken.TryGetValue(quorum, out var taken))
        {
            return null;
        }
        if (quorum.CommittedBytes - taken.CommittedBytes >= BytesMaxOf(machine))
        {
            return $"the metadata since the node's snapshot number {taken.Count} exceeds {BytesSetting}";
        }
        if (machine.DowngradeCount > taken.Downgrades)
        {
            return $"a feature level was lowered after the node's snapshot number {taken.Count}";
        }
        var names = machine.Node.Disks
            .SelectMany(static it => it.Tree.FindDirectory(MetadataQuorum.Directory)?.Live.Keys ?? [])
            .Where(static it => it.EndsWith(".checkpoint", StringComparison.Ordinal)).ToList();
        return names.Count > KeptCount && taken.Count > 1 && !KeepsHistory(machine)
            ? $"the metadata snapshot {names[0]} stays beside {KeptCount} newer ones"
            : null;
    }

    private static bool KeepsHistory(BrokerMachine machine) =>
        (machine.Setting("metadata.max.retention.bytes") ?? machine.Setting("metadata.max.retention.ms"))
            is not null;
}
