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
            await AutoCommit(Advanced(assignment.All));
        }
    }

    /// <summary>Auto-commits the stored offsets of removed partitions, even below the committed.</summary>
    public EngineTask CommitRemoved(IEnumerable<HeldPartition> partitions) => AutoCommit(Of(partitions));

    /// <summary>
    /// Returns the stored offsets above the committed ones, for Commit and for periodic commits.
    /// </summary>
    public static SortedDictionary<EnginePartition, OffsetAndMetadata> Advanced(
        IEnumerable<HeldPartition> partitions) =>
        Of(partitions.Where(static held => held.Committed is null || held.Stored?.Offset > held.Committed));

    /// <summary>Looks up the committed offset before a seek, which may move the position below it.</summary>
    public async EngineTask LearnCommitted(HeldPartition held)
    {
        if (held is { StartsAtCommitted: true, Committed: null })
        {
            var found = await assignment.Group.Committed([held.Id], link.Cluster.Options.RequestTimeoutMs);
            held.Committed ??=
                found.IsOk && found.Offsets.TryGetValue(held.Id, out var one) ? one.Offset : null;
        }
    }

    public async EngineTask<CommittedOffsets> Commit(
        SortedDictionary<EnginePartition, OffsetAndMetadata> offsets)
    {
        var result = await assignment.Group.Commit(offsets, settings.Group.SessionTimeoutMs);
        var refused = result.Refused.ToDictionary();
        foreach (var (partition, offset) in offsets)
        {
            if (result.IsOk && assignment.Find(partition) is { } held && held.Committed != offset.Offset)
            {
                link.Host.Run.OnActivity();
                held.Committed = offset.Offset;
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

    private static SortedDictionary<EnginePartition, OffsetAndMetadata> Of(
        IEnumerable<HeldPartition> partitions) =>
        new(partitions.Where(static held => held.Stored is not null)
            .ToDictionary(static held => held.Id, static held => held.Stored!.Value));

    private async EngineTask AutoCommit(SortedDictionary<EnginePartition, OffsetAndMetadata> offsets)
    {
        if (settings.AutoCommits && offsets.Count > 0 && !link.Cluster.IsClosed)
        {
            var result = await Commit(offsets);
            link.Host.OnAutoCommit(offsets, result.Error);
            onAutoCommit(result);
        }
    }
}
