using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>Helper methods for the assignors.</summary>
internal static class AssignorSteps
{
    /// <summary>
    /// Sorts members as Kafka does. Static members come first, by instance id, so that their assignments
    /// survive a change of member id. The others follow by member id.
    /// </summary>
    public static List<MemberSubscription> InOrder(IReadOnlyList<MemberSubscription> members)
    {
        var ordered = new List<MemberSubscription>(members);
        ordered.Sort(static (left, right) => (left.InstanceId, right.InstanceId) switch
        {
            (not null, not null) => string.CompareOrdinal(left.InstanceId, right.InstanceId),
            (not null, null) => -1,
            (null, not null) => 1,
            _ => string.CompareOrdinal(left.MemberId, right.MemberId),
        });
        return ordered;
    }

    /// <summary>Returns an empty assignment for every member.</summary>
    public static SortedDictionary<string, List<TopicPartition>> None(
        IReadOnlyList<MemberSubscription> members)
    {
        var assignments = new SortedDictionary<string, List<TopicPartition>>(StringComparer.Ordinal);
        foreach (var member in members)
        {
            assignments.Add(member.MemberId, []);
        }
        return assignments;
    }

    /// <summary>Returns the subscribers of each existing topic, sorted by <see cref="InOrder"/>.</summary>
    public static SortedDictionary<string, List<MemberSubscription>> Subscribers(
        IReadOnlyList<MemberSubscription> members, SortedDictionary<string, int> partitionCounts)
    {
        var readers = new SortedDictionary<string, List<MemberSubscription>>(StringComparer.Ordinal);
        foreach (var member in InOrder(members))
        {
            foreach (var topic in member.Topics.Distinct(StringComparer.Ordinal))
            {
                if (!partitionCounts.ContainsKey(topic))
                {
                    continue;
                }
                if (!readers.TryGetValue(topic, out var subscribers))
                {
                    subscribers = [];
                    readers.Add(topic, subscribers);
                }
                subscribers.Add(member);
            }
        }
        return readers;
    }
}
