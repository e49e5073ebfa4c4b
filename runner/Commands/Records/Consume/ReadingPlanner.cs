using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Operations;
using Testbed.Operations.Sessions;
using Testbed.Wire;

namespace Testbed.Runner.Commands.Records;

/// <summary>
/// Finds the partitions to read and their start and end offsets. Partitions added to the topic later are not
/// read.
/// </summary>
internal sealed class ReadingPlanner(ClusterClient cluster, string topic, IsolationLevel isolation)
{
    private readonly OffsetFinder _offsets = new(cluster);

    /// <summary>Whether the end includes the records that an open transaction still hides.</summary>
    public bool AwaitsTransactions { get; init; }

    /// <summary>
    /// Throws <see cref="CommandException"/> if the topic, partition or offset does not exist.
    /// </summary>
    public async EngineTask<List<ReadingPlan>> Plan(int? onlyPartition, long begin, bool endsNow)
    {
        var described = await new Admin(cluster).DescribeTopics([topic], ClientSession.QueryTimeoutMs);
        if (!described.IsOk)
        {
            throw ClientErrors.Of(described, cluster);
        }
        var plans = new List<ReadingPlan>();
        foreach (var partition in Partitions(described.Value[0], onlyPartition))
        {
            plans.Add(await Plan(partition, begin, endsNow));
        }
        return plans;
    }

    private List<TopicPartition> Partitions(TopicDescription described, int? only)
    {
        if (described.Error != ErrorCode.None)
        {
            throw ClientErrors.OfTopic(topic, described.Error);
        }
        if (only >= described.Partitions.Count)
        {
            throw new CommandException(
                $"--partition {only}: topic '{topic}' has partitions 0 to {described.Partitions.Count - 1}");
        }
        var partitions = new List<TopicPartition>();
        for (var i = 0; i < described.Partitions.Count; i++)
        {
            if (only is null || only == i)
            {
                partitions.Add(new TopicPartition(topic, i));
            }
        }
        return partitions;
    }

    private async EngineTask<ReadingPlan> Plan(TopicPartition partition, long begin, bool endsNow)
    {
        var first = await Find(partition, OffsetFinder.Earliest);
        var written = AwaitsTransactions && endsNow
            ? await Find(partition, OffsetFinder.Latest, IsolationLevel.ReadUncommitted)
            : Offset.Zero;
        var stable = await Find(partition, OffsetFinder.Latest);
        var last = Offset.Max(written, stable);
        if (begin >= 0 && (begin < first.Value || begin > last.Value))
        {
            throw new CommandException(
                $"--offset {begin}: partition {partition.Partition} of '{topic}' has offsets {first} to "
                + $"{last}; use an offset in that range, --offset earliest or --offset latest");
        }
        var at = begin switch
        {
            OffsetFinder.Earliest => first,
            OffsetFinder.Latest => last,
            _ => new Offset(begin),
        };
        return new ReadingPlan(
            partition, at, endsNow ? last : null) { HasOpenTransaction = stable < written };
    }

    private async EngineTask<Offset> Find(TopicPartition partition, long spec, IsolationLevel? level = null)
    {
        var deadline = cluster.Shard.Now.PlusMs(ClientSession.QueryTimeoutMs);
        var response = await _offsets.Find(partition, spec, level ?? isolation, deadline);
        return response.Error == ErrorCode.None
            ? response.Offset
            : throw new CommandException(
                $"partition {partition.Partition} of '{topic}' cannot be read: "
                + ClientErrors.Words(response.Error));
    }
}

/// <summary>
/// The offset range to read from a partition. End is exclusive; null means to read without an end.
/// </summary>
internal sealed record ReadingPlan(TopicPartition Partition, Offset Begin, Offset? End)
{
    public bool HasOpenTransaction { get; init; }
}
