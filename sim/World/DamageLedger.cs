using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Records which simulated disks are damaged, for example by bit flips or by syncs that falsely report
/// success. A fault registers the damage here, and oracles then skip the checks that can no longer hold.
/// </summary>
public sealed class DamageLedger
{
    private readonly SortedDictionary<(int Node, string Disk), (Instant At, int Bits, bool Forgets)> _disks =
        new(TextOrder.After<int>());

    // The partitions of which some replica may have lost or changed records.
    private readonly SortedSet<TopicPartition> _partitions = [];

    // The disks whose damage can also hit the logs that they get later.
    private readonly List<SimDisk> _unreliable = [];

    /// <summary>Whether any disk in the simulation is damaged.</summary>
    public bool IsAny { get; private set; }

    /// <summary>Whether some node's copy of the metadata log or its vote may be damaged.</summary>
    internal bool IsInMetadata => IsAny && _partitions.Contains(new TopicPartition(MetadataQuorum.Topic, 0));

    internal Excuse ExcuseForMetadata => Excuse.Damage.If(IsInMetadata);

    /// <summary>For a promise that needs all data, such as the recovery of the whole cluster.</summary>
    internal Excuse ExcuseForAll => Excuse.Damage.If(IsAny);

    /// <summary>Marks a disk as damaged for the rest of the run.</summary>
    /// <param name="disk">The damaged disk.</param>
    /// <param name="now">The current simulated time.</param>
    /// <param name="kind">The data that the disk may lose.</param>
    public void Add(SimDisk disk, Instant now, DamageKind kind = DamageKind.Anything) =>
        Add(disk, now, kind, path: null);

    /// <summary>Marks a disk as damaged. With a path, only the log of that file has lost anything.</summary>
    internal void Add(SimDisk disk, Instant now, DamageKind kind, string? path)
    {
        if (path is not null && DiskTree.PartitionOf(DiskTree.ParentOf(path)) is { } partition)
        {
            _partitions.Add(partition);
        }
        else if (kind == DamageKind.Unsynced || path == SyncJournal.FileName)
        {
            _partitions.UnionWith(PartitionsOn(disk).Where(static it => it.Topic != MetadataQuorum.Topic));
        }
        else if (!_unreliable.Contains(disk) && !IsOffsetCheckpoint(path))
        {
            _partitions.UnionWith(PartitionsOn(disk));
            _unreliable.Add(disk);
        }
        IsAny = true;
        var key = (disk.Node.Value, disk.Name);
        var known = _disks.GetValueOrDefault(key);
        var bits = known.Bits + (kind == DamageKind.OneBit ? 1 : 0);
        _disks[key] = (now, bits, known.Forgets || kind == DamageKind.Anything);
    }

    /// <summary>
    /// Call when a procedure has given a node an empty disk. The procedure promises that the cluster loses
    /// nothing, so only the checks of this disk's own files are excused.
    /// </summary>
    internal void AddReplaced(SimDisk disk, Instant now) =>
        _disks[(disk.Node.Value, disk.Name)] = (now, 0, true);

    /// <summary>Call when a replica's files are copied, and with them any damage that they have.</summary>
    internal void OnCopied(SimDisk source, SimDisk target)
    {
        if (Has(source))
        {
            var (from, to) = (Of(source), Of(target));
            _disks[(target.Node.Value, target.Name)] =
                (Instant.Max(from.At, to.At), int.Max(from.Bits, to.Bits), from.Forgets || to.Forgets);
        }
    }

    /// <summary>
    /// Whether any disk of the node is damaged. This affects the whole node, because metadata on one disk
    /// describes the logs on the others.
    /// </summary>
    public bool HasAnyOf(SimNode node)
    {
        foreach (var disk in node.Disks)
        {
            if (Has(disk))
            {
                return true;
            }
        }
        return false;
    }

    public bool Has(SimDisk disk) => LatestOf(disk) is not null;

    internal Excuse ExcuseFor(SimDisk disk) => Excuse.Damage.If(Has(disk));

    internal Excuse ExcuseFor(SimNode node) => Excuse.Damage.If(_disks.Count > 0 && HasAnyOf(node));

    /// <summary>Damaged metadata excuses each partition, because its leader epochs may repeat.</summary>
    internal Excuse ExcuseFor(TopicPartition partition) =>
        Excuse.Damage.If(IsAny && (IsInMetadata || _partitions.Contains(partition)));

    internal Excuse ExcuseForTopic(string topic) => Excuse.Damage.If(IsAny && (IsInMetadata || IsIn(topic)));

    /// <summary>Call when a disk gets a directory, which may be that of a log.</summary>
    internal void OnDirectoryAdded(SimDisk disk)
    {
        if (_unreliable.Contains(disk))
        {
            _partitions.UnionWith(PartitionsOn(disk));
        }
    }

    /// <summary>Whether the disk may have lost any data, even synced data.</summary>
    public bool Forgets(SimDisk disk) => Of(disk).Forgets;

    /// <summary>Returns an upper bound for the number of flipped bits on the disk.</summary>
    public int BitsRotten(SimDisk disk) => Of(disk).Bits;

    /// <summary>Returns the time of the latest damage, or null for an undamaged disk.</summary>
    public Instant? LatestOf(SimDisk disk) =>
        _disks.Count > 0 && _disks.TryGetValue((disk.Node.Value, disk.Name), out var known) ? known.At : null;

    private static IEnumerable<TopicPartition> PartitionsOn(SimDisk disk) =>
        disk.Tree.Root.Live.Keys.Select(DiskTree.PartitionOf).OfType<TopicPartition>();

    /// <summary>These files have checksums, and those that a node needs have copies.</summary>
    private static bool IsOffsetCheckpoint(string? path) =>
        path?.EndsWith("-offset-checkpoint", StringComparison.Ordinal) == true;

    private bool IsIn(string topic) => _partitions.Any(partition => partition.Topic == topic);

    private (Instant At, int Bits, bool Forgets) Of(SimDisk disk) =>
        _disks.GetValueOrDefault((disk.Node.Value, disk.Name));
}

/// <summary>The most data that a damaged disk may have lost.</summary>
public enum DamageKind
{
    /// <summary>Any data may be lost, even synced data.</summary>
    Anything,

    /// <summary>One bit was flipped.</summary>
    OneBit,

    /// <summary>Unsynced data may be lost, possibly on more replicas than the topics tolerate.</summary>
    Unsynced,
}
