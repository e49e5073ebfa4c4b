using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>
/// The assignment that <see cref="UniformAssignor"/> is building. Members with the same subscription form a
/// pool, sorted by partition count, so that the least loaded member is quick to find.
/// </summary>
internal sealed class AssignmentBuilder
{
    private readonly AssignorInput _input;
    private readonly List<SortedSet<TopicIdPartition>> _assignments;
    private readonly List<SortedSet<(int Count, int Member)>> _pools;    // by subscription
    private readonly SortedDictionary<Uuid, List<int>> _poolsOf = [];    // by topic
    private readonly SortedDictionary<TopicIdPartition, int> _owners = [];

    public AssignmentBuilder(AssignorInput input)
    {
        _input = input;
        _assignments = [.. input.Members.Select(static _ => new SortedSet<TopicIdPartition>())];
        _pools = [.. input.Subscriptions.Select(static _ => new SortedSet<(int, int)>())];
        for (var member = 0; member < input.Members.Count; member++)
        {
            _pools[input.Members[member].Subscription].Add((0, member));
        }
        for (var pool = 0; pool < _pools.Count; pool++)
        {
            foreach (var topic in input.Subscriptions[pool])
            {
                if (!_poolsOf.TryGetValue(topic.Id, out var pools))
                {
                    pools = [];
                    _poolsOf.Add(topic.Id, pools);
                }
                pools.Add(pool);
            }
        }
    }

    /// <summary>The partitions assigned to each member, in input order.</summary>
    public IReadOnlyList<SortedSet<TopicIdPartition>> Assignments => _assignments;

    public int SubscriberCount(Uuid topic) => _poolsOf[topic].Sum(pool => _pools[pool].Count);

    /// <summary>Assigns a partition to its previous owner, unless it is already assigned.</summary>
    public void Keep(TopicIdPartition partition, int member)
    {
        if (!_owners.ContainsKey(partition))
        {
            Assign(partition, member);
        }
    }

    /// <summary>Assigns a partition that has no owner to the least loaded subscriber of its topic.</summary>
    public void AssignIfFree(TopicIdPartition partition)
    {
        if (!_owners.ContainsKey(partition))
        {
            Assign(partition, LeastOf(partition.Topic));
        }
    }

    /// <summary>
    /// Moves the partition to the least loaded subscriber if that member has at least two partitions fewer
    /// than the owner. Returns true if the partition moved.
    /// </summary>
    public bool MoveIfUneven(TopicIdPartition partition)
    {
        var from = _owners[partition];
        var to = LeastOf(partition.Topic);
        if (_assignments[from].Count - _assignments[to].Count < 2)
        {
            return false;
        }
        var pool = _pools[_input.Members[from].Subscription];
        pool.Remove((_assignments[from].Count, from));
        _assignments[from].Remove(partition);
        pool.Add((_assignments[from].Count, from));
        Assign(partition, to);
        return true;
    }

    private void Assign(TopicIdPartition partition, int member)
    {
        var pool = _pools[_input.Members[member].Subscription];
        pool.Remove((_assignments[member].Count, member));
        _assignments[member].Add(partition);
        pool.Add((_assignments[member].Count, member));
        _owners[partition] = member;
    }

    private int LeastOf(Uuid topic) => _poolsOf[topic].Select(pool => _pools[pool].Min).Min().Member;
}
