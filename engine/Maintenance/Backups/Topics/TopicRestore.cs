using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Maintenance.Restores;
using Testbed.Node.Controller;

namespace Testbed.Maintenance.Backups;

/// <summary>Restores one topic of a backup as a new topic of a running cluster.</summary>
/// <remarks>
/// It refuses what it can before it creates the topic. The topic gets its settings last, so until then
/// another run can continue.
/// </remarks>
internal sealed class TopicRestore(ClusterQueries queries, BackupObjects objects, TopicRestoreOptions options)
{
    private const long TimeoutMs = ClusterQueries.ChangeTimeoutMs;
    private const int NamesMax = 10;

    /// <summary>Another thread may read this and the following during the run.</summary>
    public BackupProgress Progress { get; } = new();

    /// <summary>The backup's id once the new topic exists, and null before.</summary>
    public string? BegunId { get; private set; }

    public async EngineTask<RestoredTopic> Run()
    {
        var name = options.ToTopic;
        if (TopicNames.IsInternal(name))
        {
            throw Refusal($"only the brokers write to {name}. Restore a topic with --group to get offsets");
        }
        var (store, target) = (await BackupStore.Open(objects), new RestoreTarget(queries, name));
        var begun = await target.FindUnfinished();
        var saved = await SavedTopic.Find(store, options.Topic, options.BackupId, begun?.Source);
        var (manifest, image, topic) = saved;
        target.Source = SavedTopic.SourceOf(manifest, topic.Id);
        var groups = options.Groups is []
            ? []
            : await new SavedGroups(new(objects, manifest), topic.Id, topic.Name).Read(options.Groups);
        await RequireIdle(groups);
        var records = new TopicRecords(objects, saved, Progress);
        await records.Check(options.SkipsDamage);

        var stored = new NewTopic(name, topic.Partitions.Count, await ReplicaCountOf(topic))
        {
            Configs = [.. image.Configs(ConfigResource.OfTopic(topic.Name))],
        };
        await target.Begin(stored, options.Configs);
        BegunId = manifest.Id;
        await records.Write(queries, name);
        await Overlapped.Run(groups, countAtOnce: 8, SetOffsets);
        var kept = new SavedSettings(manifest, image).NotInherited(topic.Name, await target.Describe())
            .Where(it => !target.Configs.ContainsKey(it.Key)).ToList();
        await target.End(kept);
        return new(manifest.Id, records.Partitions, groups, kept, target.UntieredReason);
    }

    private static MaintenanceException Refusal(string words) => new(StopCause.Refused, words);

    private async EngineTask<short> ReplicaCountOf(TopicImage topic)
    {
        var cluster = queries.Require(await queries.Admin.DescribeCluster(TimeoutMs, withFenced: true));
        var former = topic.Partitions.Max(static it => it.Replicas.Except(it.AddingReplicas).Count());
        return options.ReplicationFactor ?? (short)int.Min(former, cluster.Brokers.Count);
    }

    /// <summary>A group takes offsets from outside only while it has no members.</summary>
    private async EngineTask RequireIdle(List<SavedGroup> groups)
    {
        var present = groups is [] ? [] : queries.Require(await queries.Admin.ListGroups(TimeoutMs));
        var active = present.Where(static it => it.State is not ("Empty" or "Dead"))
            .Select(static it => it.Id).Intersect(groups.Select(static it => it.Id)).ToList();
        if (active is [_, ..])
        {
            throw Refusal(
                "these groups have members, so their offsets cannot be set: "
                    + $"{HealthRules.Named(active, NamesMax)}. Stop them, or name others with --group");
        }
    }

    private async EngineTask SetOffsets(SavedGroup group)
    {
        var (offsets, starts) = (
            new SortedDictionary<TopicPartition, OffsetAndMetadata>(),
            new SortedDictionary<TopicPartition, Offset>());
        foreach (var (index, position) in group.Positions)
        {
            var partition = new TopicPartition(options.ToTopic, index);
            (offsets[partition], starts[partition]) = (position, position.Offset);
        }
        var result = await (group.IsShare
            ? queries.Admin.ShareGroups.AlterOffsets(group.Id, starts, TimeoutMs)
            : queries.Admin.AlterGroupOffsets(group.Id, offsets, TimeoutMs));
        if (!result.IsOk)
        {
            throw Refusal($"group '{group.Id}' refuses its offsets: {queries.WordsOf(result.Error, null)}");
        }
    }
}

/// <summary>The result of a <see cref="TopicRestore"/>.</summary>
/// <param name="BackupId">The backup.</param>
/// <param name="Partitions">The partitions, each with its losses.</param>
/// <param name="Groups">The groups that have got their offsets.</param>
/// <param name="Kept">The settings that have become the topic's own, because its brokers have others.</param>
/// <param name="UntieredReason">Why the topic is not tiered, although the saved one was.</param>
internal sealed record RestoredTopic(
    string BackupId,
    List<SavedTransactions> Partitions,
    List<SavedGroup> Groups,
    List<KeyValuePair<string, string>> Kept,
    string? UntieredReason);
