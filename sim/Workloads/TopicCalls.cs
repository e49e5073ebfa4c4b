using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>The admin requests that workloads send about topics. Each is retried until it succeeds.</summary>
internal sealed class TopicCalls(IShard shard, ClusterClient cluster)
{
    private const long RetryMs = 200;
    private const long TimeoutMs = 5_000;
    private const long LookupRetryMs = 1_000;
    private const long LookupTimeoutMs = 10_000;

    private readonly Admin _admin = new(cluster);

    /// <summary>
    /// Creates the topic unless it exists. Returns true if this call definitely created it. Returns false if
    /// it existed, possibly because of an earlier attempt of this call.
    /// </summary>
    public async EngineTask<bool> Create(TopicPlan plan)
    {
        while (true)
        {
            var made = await _admin.CreateTopics([plan.ToCreate()], TimeoutMs);
            if (made.IsOk && made.Value[0].Error is ErrorCode.None or ErrorCode.TopicAlreadyExists)
            {
                return made.Value[0].Error == ErrorCode.None;
            }
            await shard.Delay(RetryMs);
        }
    }

    /// <summary>The id of the topic with this name; null when there is none.</summary>
    public async EngineTask<Uuid?> FindId(string name)
    {
        while (true)
        {
            var told = await _admin.DescribeTopics([name], TimeoutMs);
            if (told is { IsOk: true, Value: [{ Error: ErrorCode.None } found] })
            {
                return found.Id;
            }
            if (told is { IsOk: true, Value: [{ Error: ErrorCode.UnknownTopicOrPartition }] })
            {
                return null;
            }
            await shard.Delay(RetryMs);
        }
    }

    /// <summary>Increases the partition count, which must be above the count at creation.</summary>
    public async EngineTask Grow(string name, int partitionCount)
    {
        while (true)
        {
            var told = await _admin.CreatePartitions(name, partitionCount, TimeoutMs);
            if (told is { IsOk: true, Value: [{ Error: ErrorCode.None or ErrorCode.InvalidPartitions }] })
            {
                return;    // INVALID_PARTITIONS: an earlier attempt succeeded, but its response was lost
            }
            await shard.Delay(RetryMs);
        }
    }

    /// <summary>Deletes the topic. Also succeeds if the topic is already deleted.</summary>
    public async EngineTask Delete(Uuid id)
    {
        while (true)
        {
            var told = await _admin.DeleteTopic(id, TimeoutMs);
            if (told is { IsOk: true, Value.Error: ErrorCode.None or ErrorCode.UnknownTopicId })
            {
                return;
            }
            await shard.Delay(RetryMs);
        }
    }

    public EngineTask<Offset> FindEnd(TopicPartition partition) => Find(partition, OffsetFinder.Latest);

    public EngineTask<Offset> FindStart(TopicPartition partition) => Find(partition, OffsetFinder.Earliest);

    private async EngineTask<Offset> Find(TopicPartition partition, long timestamp)
    {
        while (true)
        {
            var end = await _admin.ListOffset(
                partition, timestamp, IsolationLevel.ReadUncommitted, LookupTimeoutMs);
            if (end.Error == ErrorCode.None)
            {
                return end.Offset;
            }
            await shard.Delay(LookupRetryMs);
        }
    }
}
