using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>A group of any type, with its members and its committed offsets.</summary>
/// <param name="Group">The group as its coordinator describes it.</param>
/// <param name="Offsets">The committed offsets; for a share group, the start offsets.</param>
internal sealed record GroupSnapshot(GroupDescription Group, Dictionary<TopicPartition, Offset> Offsets)
{
    private const string Streams = "streams";

    /// <summary>Beyond so many records, the lag is the difference of the offsets.</summary>
    private const int CountedMax = 1_000;

    public IEnumerable<TopicPartition> Assigned => Group.Members.SelectMany(static it => it.Assignment);

    /// <summary>Whether no member is about to gain or lose a partition.</summary>
    public bool IsSettled => Group.State is "Stable" or "Empty";

    public static async EngineTask<AdminResult<GroupSnapshot>> Take(
        ClusterClient cluster, GroupListing listing, long timeoutMs)
    {
        var (admin, describer, id) = (new Admin(cluster), new GroupDescriber(cluster), listing.Id);
        var type = listing.Type.ToLowerInvariant();
        var described = await (type switch
        {
            GroupDescription.Share => describer.DescribeShare(id, timeoutMs),
            Streams => describer.DescribeStreams(id, timeoutMs),
            _ => describer.Describe(id, timeoutMs),
        });
        if (!described.IsOk)
        {
            return AdminResult<GroupSnapshot>.Failed(described.Error);
        }
        if (type == GroupDescription.Share)
        {
            var starts = await admin.ShareGroups.ListOffsets(id, timeoutMs);
            return starts.With(
                all => Of(described.Value, all.Select(static it => (it.Partition, it.Offset))));
        }
        var committed = await admin.ListGroupOffsets(id, timeoutMs);
        var offsets = committed.Offsets.Select(static it => (it.Key, it.Value.Offset));
        return AdminResult<GroupSnapshot>.Of([(committed.Error, null)], Of(described.Value, offsets));
    }

    /// <summary>
    /// Describes each partition of the group's topics that has records beyond its committed offset. The
    /// markers of transactions and aborted records take offsets too, so the records are read and counted.
    /// </summary>
    public async EngineTask<List<string>> DescribeLag(ClusterClient cluster, long timeoutMs)
    {
        var names = Assigned.Concat(Offsets.Keys).Select(static it => it.Topic).Distinct().Order().ToList();
        var topics = await new Admin(cluster).DescribeTopics(names, timeoutMs);
        if (!topics.IsOk)
        {
            return [$"its topics cannot be described ({topics.Error.KafkaName()})"];
        }
        var lines = new List<string>();
        foreach (var partition in topics.Value.SelectMany(
            static topic => topic.Partitions, static (topic, it) => new TopicPartition(topic.Name, it.Index)))
        {
            var hasOffset = Offsets.TryGetValue(partition, out var offset);
            var rest = await CommittedReads.Read(cluster, partition, offset, timeoutMs, CountedMax);
            if (rest.Error != ErrorCode.None)
            {
                return [.. lines, $"{partition} cannot be read ({rest.Error.KafkaName()})"];
            }
            if (rest.Records.Count > 0)
            {
                var lag = rest.Records.Count + long.Max(0, rest.End.Value - rest.Next.Value);
                var committed =
                    hasOffset ? $"its committed offset is {offset.Value}" : "nothing is committed";
                lines.Add($"{partition} has a lag of {lag}, and {committed}");
            }
            if (await CommittedReads.DescribeOpenTransaction(cluster, partition, timeoutMs) is { } open)
            {
                lines.Add(open);
            }
        }
        return lines;
    }

    private static GroupSnapshot Of(
        GroupDescription group, IEnumerable<(TopicPartition, Offset Offset)> all) =>
        new(group, all.Where(static it => it.Offset >= Offset.Zero).ToDictionary());
}
