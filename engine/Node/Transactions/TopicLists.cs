using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Transactions;

/// <summary>Builds the lists of topics with partition indexes that transaction messages contain.</summary>
internal static class TopicLists
{
    public static List<T> Group<T>(
        IEnumerable<TopicPartition> partitions, Func<string, List<int>, T> topic) =>
    [
        .. partitions
            .GroupBy(static one => one.Topic, static one => one.Partition, StringComparer.Ordinal)
            .Select(indexes => topic(indexes.Key, [.. indexes])),
    ];
}
