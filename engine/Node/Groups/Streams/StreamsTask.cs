using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Node.Groups;

/// <summary>
/// The active copy or a standby copy of a task. A task processes one partition of each input topic of its
/// subtopology.
/// </summary>
internal readonly record struct StreamsTask(string Subtopology, int Partition, bool IsStandby = false)
    : IComparable<StreamsTask>
{
    public StreamsTask Active => this with { IsStandby = false };

    public StreamsTask Standby => this with { IsStandby = true };

    /// <summary>Returns the copies of one kind by subtopology, as all messages list them.</summary>
    public static List<T> Lists<T>(
        IEnumerable<StreamsTask> tasks, bool isStandby, Func<string, List<int>, T> create) =>
    [
        .. tasks.Where(task => task.IsStandby == isStandby)
            .GroupBy(static task => task.Subtopology, static task => task.Partition)
            .Select(some => create(some.Key, [.. some])),
    ];

    public static IEnumerable<StreamsTask> Of(string subtopology, List<int> partitions, bool isStandby) =>
        partitions.Select(partition => new StreamsTask(subtopology, partition, isStandby));

    public int CompareTo(StreamsTask other) =>
        string.CompareOrdinal(Subtopology, other.Subtopology) is not 0 and var order
            ? order
            : (Partition, IsStandby).CompareTo((other.Partition, other.IsStandby));

    public override string ToString() => $"{Subtopology}_{Partition}{(IsStandby ? " standby" : "")}";
}
