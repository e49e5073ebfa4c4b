using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using System.Text.Json.Serialization;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Quorum;
using Testbed.Sim.Formats;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Faults;

/// <summary>
/// A node is stopped, and some of its files are deleted or spoiled. This counts as damage to the disk unless
/// the node can rebuild the files from its segments or from a copy.
/// </summary>
/// <param name="Node">The affected node.</param>
/// <param name="Suffix">The newest files with this suffix in each directory are affected.</param>
/// <param name="Harm">What happens to each file: delete, cut, flip or pad.</param>
/// <param name="StopMs">The time from the shutdown request until the process is killed.</param>
/// <param name="DownMs">How long the node stays down.</param>
internal sealed record SpoiledFiles(int Node, string Suffix, FileHarm Harm, long StopMs, long DownMs) : Fault
{
    public const string Named = "spoiled-files";

    private const int HeaderBytes = 21;    // the part of a batch that its checksum does not cover
    private const int PaddingBytes = 48;    // whole entries of both indexes

    /// <summary>The suffixes, each with the harms that a broker can notice or need not notice.</summary>
    private static ImmutableArray<(string Suffix, FileHarm First, FileHarm Last)> Harmless { get; } =
    [
        (".index", FileHarm.Delete, FileHarm.Flip),
        (".timeindex", FileHarm.Delete, FileHarm.Pad),
        (".txnindex", FileHarm.Delete, FileHarm.Pad),
        ("index", FileHarm.Delete, FileHarm.Delete),
        (".txncrc", FileHarm.Cut, FileHarm.Flip),
        (".snapshot", FileHarm.Cut, FileHarm.Flip),
        (LeaderEpochCheckpoint.FileName, FileHarm.Delete, FileHarm.Cut),
        (OffsetCheckpoint.RecoveryPointFile, FileHarm.Delete, FileHarm.Flip),
        (OffsetCheckpoint.CleanerFile, FileHarm.Delete, FileHarm.Flip),
        (OffsetCheckpoint.LogStartFile, FileHarm.Delete, FileHarm.Flip),
        (OffsetCheckpoint.CopiedGapsFile, FileHarm.Delete, FileHarm.Flip),
        (GapMarker.FileName, FileHarm.Delete, FileHarm.Delete),
    ];

    private bool IsHarmless => Harmless.Any(it => it.Suffix == Suffix && Harm >= it.First && Harm <= it.Last);

    internal override string Kind => Named;

    internal override IReadOnlyList<int> Nodes => [Node];

    internal static SpoiledFiles Draw(FaultDraw draw)
    {
        var (suffix, first, last) = Harmless[draw.Random.Below(Harmless.Length)];
        return new SpoiledFiles(
            draw.Broker(), suffix, (FileHarm)draw.Random.Between((int)first, (int)last),
            draw.Random.Chance(1, 2) ? 1 : draw.Random.Between(1, 1_000), draw.Random.Between(1, 200));
    }

    internal override void Begin(FaultInjector scene)
    {
        scene.Cluster.Machine(Node).BeginStop();
        scene.EndAfter(this, StopMs, () =>
        {
            var machine = scene.Node(Node);
            if (machine.Shard is not null)
            {
                scene.Cluster.Crash(machine, CrashKind.Process);
                var random = scene.World.Stream(Named, Id);
                foreach (var disk in machine.Disks.Where(static it => !it.HasFailedSync && !it.IsSyncLying))
                {
                    Spoil(scene, disk, random);
                }
                scene.EndAfter(this, DownMs, () => scene.Start(machine));
            }
        });
    }

    private void Spoil(FaultInjector scene, SimDisk disk, Prng random)
    {
        var files = disk.FilePaths().Where(path => path.EndsWith(Suffix, StringComparison.Ordinal));
        foreach (var folder in files.Select(DiskTree.ParentOf).Distinct())
        {
            // Recovery rewrites the snapshots that follow the newest valid one, so the newest files are hit.
            var own = files.Where(path => DiskTree.ParentOf(path) == folder && MayHit(disk, path)).ToList();
            var hit = own.Skip(random.Below(int.Max(own.Count, 1)));
            foreach (var path in IsHarmless ? hit : Victim(own, random))
            {
                if (!IsHarmless)
                {
                    scene.Damage(disk, Harm == FileHarm.Flip ? DamageKind.OneBit : DamageKind.Anything, path);
                }
                disk.Tamper(path, Spoiled(disk, path, random));
            }
        }
    }

    /// <summary>
    /// Picks one file at most. Spares the metadata log, without which a node opens no other log.
    /// </summary>
    private static IEnumerable<string> Victim(List<string> paths, Prng random) =>
        paths.Count == 0 || DiskTree.ParentOf(paths[0]) == MetadataQuorum.Directory || random.Chance(1, 3)
            ? []
            : [random.Chance(1, 2) ? paths[^1] : paths[random.Below(paths.Count)]];

    /// <summary>
    /// Spares the snapshots of deleted records, and transaction indexes whose loss no checksum file reveals.
    /// </summary>
    private static bool MayHit(SimDisk disk, string path) =>
        SegmentNames.Read(DiskTree.NameOf(path), ".snapshot") is { } at
            ? disk.Tree.FindDirectory(DiskTree.ParentOf(path))!.Live.Keys
                .Any(name => SegmentNames.Read(name, SegmentNames.Suffix) < at)
            : disk.Tree.Find(path.Replace(".txnindex", ".txncrc", StringComparison.Ordinal)) is not null;

    private byte[]? Spoiled(SimDisk disk, string path, Prng random)
    {
        var bytes = disk.Contents(path)!;
        if (Harm == FileHarm.Flip && bytes.Length > 0)
        {
            var at = random.Below(bytes.Length);
            bytes[Suffix == SegmentNames.Suffix && random.Chance(2, 3) ? InHeader(at) : at] ^=
                (byte)(1 << random.Below(8));
        }
        return Harm switch
        {
            FileHarm.Delete => null,
            FileHarm.Cut => bytes[..int.Max(0, bytes.Length - 1)],
            FileHarm.Pad => [.. bytes, .. new byte[PaddingBytes]],
            _ => bytes,
        };

        int InHeader(int near)
        {
            var (file, start) = ((FileNode)disk.Tree.Find(path)!, 0);
            while (BatchHeader.At(file, start) is { } batch && start + batch.SizeBytes <= near)
            {
                start += batch.SizeBytes;
            }
            return int.Min(start + random.Below(HeaderBytes), bytes.Length - 1);
        }
    }
}

/// <summary>What <see cref="SpoiledFiles"/> does to a file.</summary>
[JsonConverter(typeof(KebabCase<FileHarm>))]
internal enum FileHarm
{
    Delete,

    /// <summary>Removes the last byte.</summary>
    Cut,

    /// <summary>Appends zeros, as Kafka does to the indexes of an active segment.</summary>
    Pad,

    /// <summary>Flips one bit.</summary>
    Flip,
}
