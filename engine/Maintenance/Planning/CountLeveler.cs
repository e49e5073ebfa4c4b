using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Planning;

/// <summary>
/// Evens out the number of replicas. A replica stays where it is unless its partition can gain a rack, or its
/// broker has too many. The search ends, because each move lowers the sum of the squared counts.
/// </summary>
internal sealed class CountLeveler
{
    private readonly List<DraftPartition> _movable;
    private readonly List<DraftBroker> _members;
    private readonly SortedDictionary<int, int> _counts = [];    // of the chosen partitions, by broker

    /// <param name="chosen">The partitions that the user allows to move.</param>
    /// <param name="members">The brokers to level.</param>
    public CountLeveler(List<DraftPartition> chosen, List<DraftBroker> members)
    {
        (_movable, _members) = (chosen.FindAll(static one => one.CanComplete), members);
        members.ForEach(broker => _counts[broker.Id] = chosen.Count(one => one.IndexOf(broker) >= 0));
    }

    public void Level()
    {
        _movable.ForEach(GainRacks);

        // The fullest brokers give first, so that none gives away a replica and then receives another.
        var mean = _counts.Values.Sum() / int.Max(1, _members.Count);
        foreach (var above in (int[])[mean + 1, mean, 0])
        {
            for (var hasMoved = true; hasMoved;)
            {
                hasMoved = _movable.ConvertAll(partition => TryMove(partition, above)).Contains(true);
            }
        }
    }

    private void GainRacks(DraftPartition partition)
    {
        foreach (var from in FullestFirst(partition))
        {
            if (partition.CountIn(from.Rack) > 1
                && Targets(partition, from).FirstOrDefault(it => partition.CountIn(it.Rack) == 0) is { } to)
            {
                Move(partition, from, to);
            }
        }
    }

    private bool TryMove(DraftPartition partition, int above)
    {
        foreach (var from in FullestFirst(partition).Where(it => _counts[it.Id] > above))
        {
            if (Targets(partition, from).FirstOrDefault() is { } to && _counts[from.Id] - _counts[to.Id] >= 2)
            {
                Move(partition, from, to);
                return true;
            }
        }
        return false;
    }

    private List<DraftBroker> FullestFirst(DraftPartition partition) =>
    [
        .. partition.Replicas.Select(static it => it.Broker).Where(static it => it.IsMember)
            .OrderByDescending(it => _counts[it.Id]),
    ];

    /// <summary>Returns the brokers that can take the replica, the emptiest first.</summary>
    private IEnumerable<DraftBroker> Targets(DraftPartition partition, DraftBroker from) => _members
        .Where(to => partition.Fits(from, to) && to.RoomBytes >= partition.SizeBytes)
        .OrderBy(to => _counts[to.Id]);

    private void Move(DraftPartition partition, DraftBroker from, DraftBroker to)
    {
        partition.Move(partition.IndexOf(from), to);
        _counts[from.Id]--;
        _counts[to.Id]++;
    }
}
