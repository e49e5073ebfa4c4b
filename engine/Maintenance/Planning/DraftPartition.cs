using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Maintenance.Planning;

/// <summary>A partition while a plan is made. A move also updates the brokers and directories.</summary>
internal sealed class DraftPartition
{
    private readonly DraftReplica[] _original;
    private readonly DraftReplica[] _replicas;

    public DraftPartition(PartitionLayout layout, IReadOnlyDictionary<int, DraftBroker> brokers)
    {
        Layout = layout;
        SizeBytes = layout.Replicas.Max(static one => one.SizeBytes);
        _original =
        [
            .. from replica in layout.Replicas
            let broker = brokers[replica.Broker]
            select new DraftReplica(
                broker, broker.Directories.Find(it => it.Layout.Path == replica.Path), replica.SizeBytes),
        ];
        _replicas = [.. _original];
        Array.ForEach(_replicas, replica => Count(replica, 1));
    }

    public PartitionLayout Layout { get; }

    /// <summary>The size of the largest replica, which a new replica is expected to reach.</summary>
    public long SizeBytes { get; }

    /// <summary>Whether the partition is so small that it counts by its number, not by its bytes.</summary>
    public bool IsLight { get; set; }

    public IReadOnlyList<DraftReplica> Replicas => _replicas;

    public bool HasNewBroker => Array.Exists(_replicas, one => IndexOf(_original, one.Broker) < 0);

    /// <summary>A reassignment ends only when all replicas are in sync, also those that stay.</summary>
    public bool CanComplete => Layout is { HasLeader: true, IsMoving: false }
        && Array.TrueForAll(_replicas, static one => one.Directory is not null);

    /// <summary>A replica leaves its rack only for one with fewer replicas of the partition.</summary>
    public bool Fits(DraftBroker from, DraftBroker to) =>
        IndexOf(to) < 0 && (from.Rack == to.Rack || CountIn(to.Rack) < CountIn(from.Rack));

    /// <summary>Returns the index of the broker's replica, or -1.</summary>
    public int IndexOf(DraftBroker broker) => IndexOf(_replicas, broker);

    /// <summary>Counts the replicas in a rack. Replicas on drained brokers do not count.</summary>
    public int CountIn(string? rack)
    {
        var count = 0;
        foreach (var replica in _replicas)
        {
            count += rack is not null && replica.Broker.Rack == rack && !replica.Broker.IsDrained ? 1 : 0;
        }
        return count;
    }

    /// <summary>Moves a replica to a broker with room. A move back needs no copy.</summary>
    public void Move(int index, DraftBroker to) => Put(
        index,
        IndexOf(_original, to) is >= 0 and var before
            ? _original[before]
            : new(to, to.DirectoryFor(SizeBytes, IsLight), SizeBytes));

    public void Move(int index, DraftDirectory to) => Put(index, _replicas[index] with { Directory = to });

    /// <summary>Returns the result. A replica that stays on its broker keeps its position.</summary>
    public PartitionLayout Result()
    {
        var added = new Queue<DraftReplica>(_replicas.Where(one => IndexOf(_original, one.Broker) < 0));
        var ordered = Array.ConvertAll(
            _original, one => IndexOf(one.Broker) is >= 0 and var index ? _replicas[index] : added.Dequeue());
        Invariant.Assert(added.Count == 0);    // the number of replicas stays
        return Layout with
        {
            Replicas = Array.ConvertAll(
                ordered, one => new ReplicaLayout(one.Broker.Id, one.Directory?.Layout.Path, one.SizeBytes)),
        };
    }

    private static int IndexOf(DraftReplica[] replicas, DraftBroker broker)
    {
        for (var index = 0; index < replicas.Length; index++)
        {
            if (replicas[index].Broker == broker)
            {
                return index;
            }
        }
        return -1;
    }

    private void Put(int index, DraftReplica replica)
    {
        Count(_replicas[index], -1);
        _replicas[index] = replica;
        Count(replica, 1);
    }

    private void Count(DraftReplica replica, int sign)
    {
        replica.Broker.Bytes += sign * replica.SizeBytes;
        replica.Broker.ReplicaCount += sign;
        Invariant.Assert(replica.Broker.ReplicaCount >= 0);
        if (replica.Directory is { } directory)
        {
            directory.Bytes += sign * replica.SizeBytes;
            directory.ReplicaCount += sign;
            directory.RoomBytes -= _original.Contains(replica) ? 0 : sign * replica.SizeBytes;
        }
    }
}

/// <summary>The place of a replica while a plan is made. An offline replica has no directory.</summary>
internal sealed record DraftReplica(DraftBroker Broker, DraftDirectory? Directory, long SizeBytes);
