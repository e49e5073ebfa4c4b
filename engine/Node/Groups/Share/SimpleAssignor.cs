using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Groups;

/// <summary>
/// Spreads partitions evenly over the members of a share group. With more members than partitions, each
/// partition gets the same number of members. Members keep their partitions where the balance allows it.
/// </summary>
internal static class SimpleAssignor
{
    public const string Name = "simple";

    /// <summary>Returns the target assignments, in the order of the group's members.</summary>
    public static List<List<TopicIdPartition>> Assign(ShareGroup group, IGroupTopics topics)
    {
        var seats = group.Members.Select(it => new Seat(group.TargetOf(it.Key), [])).ToList();
        var subscribers = group.Members.Values
            .SelectMany(static (member, index) => member.SubscribedTopicNames.Select(name => (name, index)))
            .GroupBy(static it => it.name, static it => it.index, StringComparer.Ordinal);

        // Topics with the same subscribers are balanced together.
        foreach (var alike in subscribers.GroupBy(static it => string.Join(' ', it), StringComparer.Ordinal))
        {
            var partitions = alike.SelectMany(topic => TopicIdPartition.Of(topics.Find(topic.Key)))
                .Where(group.Partitions.Initialized.Contains)
                .ToList();
            if (partitions.Count > 0)
            {
                Spread(partitions, [.. alike.First().Select(index => seats[index])]);
            }
        }
        return seats.ConvertAll(static seat => seat.Target);
    }

    private static void Spread(List<TopicIdPartition> partitions, List<Seat> seats)
    {
        var sharing = (seats.Count + partitions.Count - 1) / partitions.Count;
        var (quota, extras) = Math.DivRem(sharing * partitions.Count, seats.Count);
        var loads = new int[seats.Count];
        var holders = partitions.ConvertAll(static _ => new SortedSet<int>());
        var everySeat = Enumerable.Range(0, seats.Count);
        for (var i = 0; i < partitions.Count; i++)
        {
            foreach (var seat in everySeat.Where(it => seats[it].Former.Contains(partitions[i])))
            {
                if (holders[i].Count < sharing && loads[seat] < quota + Math.Sign(extras))
                {
                    extras -= loads[seat] == quota ? 1 : 0;
                    Give(i, seat);
                }
            }
        }
        for (var i = 0; i < partitions.Count; i++)
        {
            while (holders[i].Count < sharing)
            {
                Give(i, everySeat.Where(it => !holders[i].Contains(it)).MinBy(it => loads[it]));
            }
        }
        Invariant.Assert(loads.Min() > 0);

        void Give(int partition, int seat)
        {
            holders[partition].Add(seat);
            seats[seat].Target.Add(partitions[partition]);
            loads[seat]++;
        }
    }

    private sealed record Seat(ImmutableSortedSet<TopicIdPartition> Former, List<TopicIdPartition> Target);
}
