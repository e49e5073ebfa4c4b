using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Client;

/// <summary>
/// Splits each topic into one contiguous range of partitions per subscriber. If the split is uneven, the
/// first members get one partition more. Topics of equal size are split alike, so that a member gets the same
/// partition numbers of each. Racks are ignored.
/// </summary>
public sealed class ClientRangeAssignor : IAssignor
{
    public string Name => "range";

    public bool IsCooperative => false;

    public SortedDictionary<string, List<TopicPartition>> Assign(
        IReadOnlyList<MemberSubscription> members, SortedDictionary<string, int> partitionCounts)
    {
        var assignments = AssignorSteps.None(members);
        foreach (var (topic, readers) in AssignorSteps.Subscribers(members, partitionCounts))
        {
            var (size, longerCount) = int.DivRem(partitionCounts[topic], readers.Count);
            var next = 0;
            for (var i = 0; i < readers.Count; i++)
            {
                var end = next + size + (i < longerCount ? 1 : 0);
                for (; next < end; next++)
                {
                    assignments[readers[i].MemberId].Add(new TopicPartition(topic, next));
                }
            }
        }
        return assignments;
    }
}
