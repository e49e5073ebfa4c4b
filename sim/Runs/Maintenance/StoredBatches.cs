using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Sim.Clusters;
using Testbed.Sim.Formats;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Runs;

/// <summary>
/// Finds batches in the files of running brokers, and damages them behind the brokers' backs.
/// </summary>
internal sealed class StoredBatches(Cluster cluster, Prng random)
{
    private const int CrcPosition = 17;
    private const int TimestampEnd = 35;

    public static byte[] Forged(StoredPlace batch)
    {
        var bytes = BytesOf(batch);
        bytes[TimestampEnd - 1] ^= 1;
        BinaryPrimitives.WriteUInt32BigEndian(
            bytes.AsSpan(CrcPosition), Crc32C.Of(bytes.AsSpan(BatchHeader.CrcStart)));
        return bytes;
    }

    /// <summary>Returns the committed batches that the broker still serves.</summary>
    public List<StoredPlace> Batches(int node, TopicPartition name)
    {
        var machine = cluster.Machine(node);
        if (machine.Running?.Partitions.Find(name.Topic, name.Partition) is not { Log: var log } replica)
        {
            return [];
        }
        var (disk, batches) =
            (machine.Node.Disks.First(it => it.Name == log.Disk.Name), new List<StoredPlace>());
        foreach (var path in log.Store.Segments.Select(
            it => log.Store.PathOf(LogFileNames.Segment(it.BaseOffset))))
        {
            var file = disk.Tree.Find(path) as FileNode;
            for (var at = 0L; file is not null
                && BatchHeader.At(file, at) is { } header; at += header.SizeBytes)
            {
                batches.Add(new(disk, path, file, at, header));
            }
        }
        return batches.FindAll(
            it => it.Header.Base >= log.StartOffset && it.Header.End <= replica.HighWatermark);
    }

    /// <summary>
    /// Spares the offset and the epoch, in which only neighbours or other replicas show damage.
    /// </summary>
    public byte[] Flipped(StoredPlace batch, long place)
    {
        var bytes = BytesOf(batch);
        bytes[long.Max(place, CrcPosition)] ^= (byte)(1 << random.Below(8));
        return bytes;
    }

    public void Spoil(StoredPlace batch, byte[] spoiled)
    {
        var bytes = BytesOf(batch);
        for (var bit = 0; bit < 8 * bytes.Length; bit++)
        {
            if (((bytes[bit / 8] ^ spoiled[bit / 8]) >> (bit % 8) & 1) != 0)
            {
                batch.File.Flip(batch.Position + (bit / 8), bit % 8);
            }
        }
        batch.Disk.IsTampered = true;
        cluster.World.Damage.Add(batch.Disk, cluster.World.Now, DamageKind.OneBit, batch.Path);
    }

    public static byte[] BytesOf(StoredPlace batch)
    {
        var bytes = new byte[batch.Header.SizeBytes];
        batch.File.Read(batch.Position, bytes);
        return bytes;
    }
}

/// <summary>A batch in a segment's file.</summary>
internal sealed record StoredPlace(
    SimDisk Disk, string Path, FileNode File, long Position, BatchHeader Header);
