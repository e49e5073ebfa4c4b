using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Node.Coordinators;

/// <summary>
/// The partitions of a coordinator's topic that this node leads. A partition is served once its log is
/// loaded and until the node loses the leadership.
/// </summary>
internal sealed class LedPartitions<T>(
    NodeContext node, string topic, CoordinatorLog kind, Func<LedPartition, T> create) : IRoleWatcher
    where T : class, ICoordinatorPartition
{
    private readonly SortedDictionary<int, T> _partitions = [];
    private bool _isStopped;

    /// <summary>The partitions that have finished loading.</summary>
    public IEnumerable<T> Loaded => _partitions.Values.Where(static one => one.Led.IsLoaded);

    /// <summary>Whether any partition is still loading.</summary>
    public bool IsLoading => _partitions.Values.Any(static one => one.Led.Phase == CoordinatorPhase.Loading);

    /// <summary>Loads the partitions that this node already leads, and watches for leader changes.</summary>
    public void Start()
    {
        node.Self.Watch(this);
        foreach (var partition in node.Partitions.All.ToList())
        {
            OnRoleChanged(partition);
        }
    }

    /// <summary>Stops all writes at shutdown, because the logs are about to be closed.</summary>
    public void Stop()
    {
        _isStopped = true;
        foreach (var partition in _partitions.Values)
        {
            partition.Led.Close(partition);
        }
        _partitions.Clear();
    }

    public void OnRoleChanged(Partition partition)
    {
        if (partition.Name.Topic != topic || _isStopped)
        {
            return;
        }
        var index = partition.Name.Partition;
        var isLed = partition is { IsLeader: true, IsRemoved: false } && !partition.Log.IsOffline;
        if (!isLed && _partitions.Remove(index, out var left))
        {
            left.Led.Close(left);
        }
        else if (isLed && !_partitions.ContainsKey(index))
        {
            var state = create(new LedPartition(node.Shard, partition, node.Tasks));
            _partitions.Add(index, state);
            _ = state.Led.Load(kind, state);
        }
    }

    /// <summary>Loads the state anew if the damage has stopped its loading, or may still do so.</summary>
    public void OnRepaired(Partition partition)
    {
        var index = partition.Name.Partition;
        if (partition.Name.Topic == topic && At(index) is { Led.IsLoaded: false } unloaded)
        {
            _partitions.Remove(index);
            unloaded.Led.Close(unloaded);
            OnRoleChanged(partition);
        }
    }

    /// <summary>Returns the partition with this index, loaded or not; null if it is not led here.</summary>
    public T? At(int index) => _partitions.GetValueOrDefault(index);

    /// <summary>
    /// Returns the partition that stores a group id or transactional id. Returns null and an error if this
    /// node is not the coordinator or is still loading.
    /// </summary>
    public T? Find(string key, out ErrorCode error)
    {
        error = ErrorCode.NotCoordinator;
        if (node.Image.Topic(topic) is { } known
            && At(CoordinatorTopic.PartitionOf(key, known.Partitions.Count)) is { } found
            && found.Led.Phase != CoordinatorPhase.Broken)
        {
            error = found.Led.IsLoaded ? ErrorCode.None : ErrorCode.CoordinatorLoadInProgress;
            return found.Led.IsLoaded ? found : null;
        }
        return null;
    }
}
