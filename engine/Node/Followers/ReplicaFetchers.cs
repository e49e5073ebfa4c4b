using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Followers;

/// <summary>Keeps one fetcher for each broker that leads a partition which this node follows.</summary>
internal sealed class ReplicaFetchers(NodeContext node)
{
    private readonly SortedDictionary<int, ReplicaFetcher> _byLeader = [];
    private readonly List<ReplicaFetcher> _closed = [];    // may still be applying a response
    private readonly Dictionary<(Uuid Topic, int Index), int> _leaders = [];    // of followed partitions
    private bool _isStopped;

    public IEnumerable<(int Broker, Slowness? Slowness)> Leaders =>
        _byLeader.Select(static it => (it.Key, it.Value.LeaderSlowness));

    /// <summary>Moves a partition to the fetcher for its leader in the given epoch.</summary>
    public void Follow(Partition partition, NodeId leader, LeaderEpoch epoch)
    {
        StopFollowing(partition, but: leader.Value);
        if (_isStopped || AddressOf(leader) is not { } address)
        {
            return;    // a later metadata update supplies a missing address
        }
        if (_byLeader.TryGetValue(leader.Value, out var fetcher) && fetcher.Leader != address)
        {
            Close(leader.Value, fetcher);
            fetcher = null;
        }
        if (fetcher is null)
        {
            fetcher = new ReplicaFetcher(node, address);
            _byLeader.Add(leader.Value, fetcher);
        }
        _leaders[KeyOf(partition)] = leader.Value;
        fetcher.Put(partition, epoch);
    }

    /// <summary>
    /// Stops fetching a partition because this node leads it, it has no leader, or it was removed.
    /// </summary>
    public void StopFollowing(Partition partition) => StopFollowing(partition, but: -1);

    /// <summary>Stops all fetchers. Completes when all received records are written.</summary>
    public async EngineTask Stop()
    {
        _isStopped = true;
        foreach (var (leader, fetcher) in _byLeader.ToList())
        {
            Close(leader, fetcher);
        }
        foreach (var fetcher in _closed.ToList())
        {
            await fetcher.End();
        }
    }

    private void Close(int leader, ReplicaFetcher fetcher)
    {
        fetcher.Close();
        _byLeader.Remove(leader);
        _closed.RemoveAll(static closed => closed.HasEnded);
        _closed.Add(fetcher);
    }

    private void StopFollowing(Partition partition, int but)
    {
        if (!_leaders.TryGetValue(KeyOf(partition), out var leader) || leader == but)
        {
            return;
        }
        _leaders.Remove(KeyOf(partition));
        if (_byLeader.TryGetValue(leader, out var fetcher))
        {
            fetcher.Remove(partition);
            if (fetcher.IsEmpty)
            {
                Close(leader, fetcher);
            }
        }
    }

    private static (Uuid, int) KeyOf(Partition partition) => (partition.TopicId, partition.Name.Partition);

    private NetworkAddress? AddressOf(NodeId broker) =>
        node.Image.Broker(broker)?.AddressAt(node.Settings.Security.InterBrokerName);
}
