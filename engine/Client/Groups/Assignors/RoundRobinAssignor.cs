using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Assigns the partitions of all topics to the members in turn, skipping members that do not subscribe to the
/// topic.
/// </summary>
public sealed class RoundRobinAssignor : IAssignor
{
    public string Name => "roundrobin";

    public bool IsCooperative => false;

    public SortedDictionary<string, List<TopicPartition>> Assign(
        IReadOnlyList<MemberSubscription> members, SortedDictionary<string, int> partitionCounts)
    {
        var assignments = AssignorSteps.None(members);
        var circle = AssignorSteps.InOrder(members);
        var turn = 0;
        foreach (var (topic, _) in AssignorSteps.Subscribers(members, partitionCounts))
        {
            for (var index = 0; index < partitionCounts[topic]; index++)
            {
                while (!circle[turn % circle.Count].Topics.Contains(topic, StringComparer.Ordinal))
                {
                    turn++;
                }
                assignments[circle[turn % circle.Count].MemberId].Add(new TopicPartition(topic, index));
                turn++;
            }
        }
        return assignments;
    }
}
