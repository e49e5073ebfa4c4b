using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>Asks the brokers which records a change of settings would delete. It changes nothing.</summary>
internal sealed class DeletionPreviewer(ClusterClient cluster)
{
    /// <summary>
    /// Returns each partition that would keep less, also if nothing would go now. Returns null if no broker
    /// can tell, as for an invalid value, or with Kafka.
    /// </summary>
    public async EngineTask<List<PartitionDeletion>?> Preview(
        ConfigResourceKind kind, string name, IReadOnlyList<AlterConfigOp> changes, long timeoutMs)
    {
        var request = new DescribeConfigsRequest
        {
            Resources =
            [
                new()
                {
                    ResourceType = (sbyte)kind,
                    ResourceName = name,
                    ConfigurationKeys = [.. changes.Select(static it => it.Name)],
                },
            ],
            Changes = [.. changes.Select(static it =>
                new DescribeConfigsRequestChange { Name = it.Name, Value = it.Value })],
        };
        var described = await new ClusterDescriber(cluster).Describe(timeoutMs, withFenced: false);
        await cluster.FindBrokers(cluster.Shard.Now.PlusMs(timeoutMs));
        var questions = (described.Value?.Brokers ?? [])
            .Where(it => ConfigAdmin.BrokerOf(kind, name) is not { } only || it.Id == only)
            .Select(it => (it.Id, cluster.Send<DescribeConfigsResponse>(it.Id, request, new(timeoutMs))))
            .ToList();
        var told = new List<(int Broker, DescribeConfigsResponseDeletion Deletion)>();
        var tellers = new HashSet<int>();
        foreach (var (id, outcome) in questions)
        {
            if ((await outcome).Response is { HasPreview: true } response)
            {
                tellers.Add(id.Value);
                told.AddRange(response.Deletions.Select(it => (id.Value, it)));
            }
        }

        // A leader whose own settings override the change does not list its partitions.
        var deletions =
            from entry in told
            group entry by (entry.Deletion.TopicId, entry.Deletion.PartitionIndex) into alike
            let best = alike.MaxBy(static it => it.Deletion.EndOffset).Deletion
            where !tellers.Contains(best.LeaderId) || alike.Any(it => it.Broker == best.LeaderId)
            select new PartitionDeletion(
                best.Topic, best.PartitionIndex, best.StartOffset, best.EndOffset, best.HasGaps,
                best.CompactedCountMax);
        return tellers.Count == 0 ? null : [.. deletions];
    }
}

/// <summary>The records that a change of settings would delete in one partition.</summary>
/// <param name="Topic">Empty if the user may not see the topic.</param>
/// <param name="Partition">The partition's index.</param>
/// <param name="StartOffset">The first offset that retention would delete; -1 if no broker can tell.</param>
/// <param name="EndOffset">The first offset that it would keep.</param>
/// <param name="HasGaps">Whether compaction may already have removed some of those records.</param>
/// <param name="CompactedCountMax">The most records that compaction could delete in addition.</param>
internal sealed record PartitionDeletion(
    string Topic, int Partition, long StartOffset, long EndOffset, bool HasGaps, long CompactedCountMax);
