using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Replication;

/// <summary>The partitions that this node serves, by topic name and by topic id.</summary>
public sealed class PartitionTable
{
    private readonly SortedDictionary<string, List<Partition?>> _byName = new(StringComparer.Ordinal);
    private readonly SortedDictionary<Uuid, List<Partition?>> _byId = [];

    /// <summary>Every partition, by topic name and index.</summary>
    public IEnumerable<Partition> All
    {
        get
        {
            foreach (var partitions in _byName.Values)
            {
                foreach (var partition in partitions)
                {
                    if (partition is not null)
                    {
                        yield return partition;
                    }
                }
            }
        }
    }

    /// <summary>Topics with a partition here.</summary>
    public IEnumerable<Uuid> TopicIds => _byId.Keys;

    public bool HasTopic(Uuid id) => _byId.ContainsKey(id);

    public bool HasTopic(string name) => _byName.ContainsKey(name);

    /// <summary>The partition, or null when this node does not serve it.</summary>
    public Partition? Find(string topic, int index) =>
        _byName.TryGetValue(topic, out var partitions) ? At(partitions, index) : null;

    public Partition? Find(Uuid topicId, int index) =>
        _byId.TryGetValue(topicId, out var partitions) ? At(partitions, index) : null;

    public void Add(Partition partition)
    {
        if (!_byName.TryGetValue(partition.Name.Topic, out var partitions))
        {
            partitions = [];
            _byName.Add(partition.Name.Topic, partitions);
            _byId.Add(partition.TopicId, partitions);
        }
        while (partitions.Count <= partition.Name.Partition)
        {
            partitions.Add(null);
        }
        Invariant.Assert(partitions[partition.Name.Partition] is null);
        partitions[partition.Name.Partition] = partition;
    }

    /// <summary>Takes a topic's partitions out and returns them; none when it has none here.</summary>
    public IReadOnlyList<Partition> Remove(Uuid topicId)
    {
        if (!_byId.Remove(topicId, out var partitions))
        {
            return [];
        }
        var found = partitions.FindAll(static partition => partition is not null)!;
        _byName.Remove(found[0]!.Name.Topic);
        return found!;
    }

    /// <summary>Takes one partition out and returns it; null when it is not here.</summary>
    public Partition? Remove(Uuid topicId, int index)
    {
        if (Find(topicId, index) is not { } found)
        {
            return null;
        }
        var partitions = _byId[topicId];
        partitions[index] = null;
        if (partitions.TrueForAll(static partition => partition is null))
        {
            _byId.Remove(topicId);
            _byName.Remove(found.Name.Topic);
        }
        return found;
    }

    private static Partition? At(List<Partition?> partitions, int index) =>
        index >= 0 && index < partitions.Count ? partitions[index] : null;
}

/// <summary>Whether this node may answer for a partition.</summary>
public static class PartitionChecks
{
    /// <summary>Checks a request for the leader. A client that knows no epoch sends -1 (KIP-320).</summary>
    public static ErrorCode CheckLeader(this Partition partition, int clientEpoch = -1) =>
        partition.Log.IsOffline ? ErrorCode.KafkaStorageError
        : partition.IsLeader ? CheckEpoch(partition, clientEpoch)
        : ErrorCode.NotLeaderOrFollower;

    /// <summary>Checks a Produce. While the log is being moved, the error makes the client retry.</summary>
    public static ErrorCode CheckAppend(this Partition partition) =>
        partition.IsHeld ? ErrorCode.NotLeaderOrFollower : partition.CheckLeader();

    /// <summary>Checks a fetch from any replica (KIP-392). A follower refuses while it truncates.</summary>
    public static ErrorCode CheckReplica(this Partition partition, int clientEpoch) =>
        partition.IsLeader || partition.Log.IsOffline || partition.Epoch == LeaderEpoch.None
            ? partition.CheckLeader(clientEpoch)
            : partition.IsHeld ? ErrorCode.ReplicaNotAvailable
            : CheckEpoch(partition, clientEpoch);

    private static ErrorCode CheckEpoch(Partition partition, int clientEpoch) =>
        clientEpoch < 0 || clientEpoch == partition.Epoch.Value ? ErrorCode.None
        : clientEpoch < partition.Epoch.Value ? ErrorCode.FencedLeaderEpoch
        : ErrorCode.UnknownLeaderEpoch;
}
