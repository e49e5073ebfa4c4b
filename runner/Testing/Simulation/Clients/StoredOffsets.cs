using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using CommittedOffsets = Confluent.Kafka.CommittedOffsets;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation;

/// <summary>Commits the stored offsets of a consumer, on request and automatically.</summary>
internal sealed class StoredOffsets(
    ClientLink link,
    RdKafkaConsumerSettings settings,
    ConsumerAssignment assignment,
    Action<CommittedOffsets> onAutoCommit)
{
    /// <summary>
    /// Commits in the background until the client is closed, also while the service is busy.
    /// </summary>
    public async EngineTask CommitPeriodically()
    {
        while (settings is { AutoCommits: true, AutoCommitIntervalMs: > 0 } && !link.Cluster.IsClosed)
        {
            await link.Shard.Delay(settings.AutoCommitIntervalMs);
            await AutoCommit(assignment.All);
        }
    }

    public async EngineTask AutoCommit(IEnumerable<HeldPartition> partitions)
    {
        var offsets = Of(partitions);
        if (settings.AutoCommits && offsets.Count > 0 && !link.Cluster.IsClosed)
        {
            onAutoCommit(await Commit(offsets));
        }
    }

    /// <summary>Returns the offsets that were stored since their last commit.</summary>
    public static SortedDictionary<EnginePartition, OffsetAndMetadata> Of(
        IEnumerable<HeldPartition> partitions) =>
        new(partitions.Where(static held => held.Stored is not null)
            .ToDictionary(static held => held.Id, static held => held.Stored!.Value));

    public async EngineTask<CommittedOffsets> Commit(
        SortedDictionary<EnginePartition, OffsetAndMetadata> offsets)
    {
        var result = await assignment.Group.Commit(offsets, settings.Group.SessionTimeoutMs);
        var refused = result.Refused.ToDictionary();
        foreach (var (partition, offset) in offsets)
        {
            if (result.IsOk && assignment.Find(partition) is { } held && held.Stored == offset)
            {
                held.Stored = null;
            }
        }
        return new CommittedOffsets(
            [
                .. offsets.Select(one => new TopicPartitionOffsetError(
                    one.Key.ToConfluent(one.Value),
                    (refused.Count > 0 ? refused.GetValueOrDefault(one.Key) : result.Error).ToConfluent())),
            ],
            result.Error.ToConfluent());
    }
}
