using System;
using System.Collections.Generic;
using System.Collections.Immutable;
using System.Globalization;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Wire;
using Settings = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace Testbed.Maintenance.Restores;

/// <summary>
/// Creates the topic of a restore and manages its configs. Until the restore ends, the topic has configs
/// with which it takes every record unchanged. These also show that a restore may resume.
/// </summary>
internal sealed class RestoreTarget(ClusterQueries queries, string name)
{
    private const long TimeoutMs = ClusterQueries.ChangeTimeoutMs;
    private const string SourceLimit = "message.timestamp.after.max.ms";

    /// <summary>The configs with which a topic deletes no record.</summary>
    public static Settings Keeping => NoSettings
        .Add("retention.ms", "-1").Add("retention.bytes", "-1").Add("cleanup.policy", "delete");

    /// <summary>The configs with which a topic also takes each batch unchanged.</summary>
    public static Settings Unchanging { get; } = Keeping
        .Add("compression.type", "producer")
        .Add("max.message.bytes", $"{int.MaxValue - 1}")
        .Add("message.timestamp.type", "CreateTime")
        .Add("message.timestamp.before.max.ms", $"{long.MaxValue}");

    /// <summary>
    /// Tells the sources apart, so that no restore resumes that of another. The topic has it in a limit that
    /// is too high to matter.
    /// </summary>
    public uint Source { get; set; }

    /// <summary>The configs that the topic gets at the end.</summary>
    public Settings Configs { get; private set; } = NoSettings;

    /// <summary>Why the topic is not tiered, although the stored one was; otherwise null.</summary>
    public string? UntieredReason { get; private set; }

    private static Settings NoSettings =>
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private Settings Restoring => Unchanging.Add(SourceLimit, $"{long.MaxValue - Source}");

    public static bool IsOfTiers(string config) => config.Split('.')[0] is "remote" or "local";

    /// <summary>Whether a topic with these configs is the target of an unfinished restore.</summary>
    public static bool IsUnfinished(Func<string, string?> valueOf) =>
        Unchanging.All(it => valueOf(it.Key) == it.Value);

    public static bool IsUnfinished(IReadOnlyList<DescribedConfig> entries) =>
        IsUnfinished(key => entries.FirstOrDefault(it => it.Name == key)?.Value);

    /// <summary>
    /// Returns the <see cref="Source"/> and the number of partitions of an unfinished restore, or null if the
    /// topic does not exist. Throws for an ordinary topic.
    /// </summary>
    public async EngineTask<(long Source, int PartitionCount)?> FindUnfinished()
    {
        var topic = queries.Require(await queries.Admin.DescribeTopics([name], TimeoutMs))[0];
        if (topic.Error == ErrorCode.UnknownTopicOrPartition)
        {
            return null;
        }
        Require(topic.Error, null);
        var entries = await Describe();
        var limit = entries.First(static it => it.Name == SourceLimit).Value!;
        return IsUnfinished(entries)
            ? (long.MaxValue - long.Parse(limit, CultureInfo.InvariantCulture), topic.Partitions.Count)
            : throw new MaintenanceException(
                StopCause.TopicExists,
                $"topic '{name}' exists, and is no unfinished restore. If an earlier run has created it, "
                    + "that restore is complete. Otherwise delete it, or name a new topic with --to-topic.");
    }

    /// <summary>Creates the topic. Returns false if an unfinished restore has created it before.</summary>
    /// <param name="stored">The topic in the store, with the number of replicas that it is to get.</param>
    /// <param name="given">The configs that replace the stored ones.</param>
    public async EngineTask<bool> Begin(NewTopic stored, IReadOnlyList<KeyValuePair<string, string>> given)
    {
        var begun = await FindUnfinished();
        if (begun?.PartitionCount < stored.PartitionCount || (begun?.Source ?? Source) != Source)
        {
            throw new MaintenanceException(
                StopCause.Refused,
                $"topic '{name}' is an unfinished restore from another source. Continue that one, or delete "
                    + "the topic.");
        }
        var exists = begun is not null;

        // An existing name would be refused before the configs are validated.
        var trialName = exists ? $"restore-{queries.Shard.Random("restore").Next():x16}" : name;
        var trial = new NewTopic(trialName, 1, stored.ReplicationFactor);
        var kept = stored.Configs.Where(static it => !IsOfOldCluster(it.Key)).ToList();
        Configs = NoSettings.SetItems(kept).SetItems(given);
        var outcome = await Create(trial, Configs, isTrial: true);
        if (outcome.Error == ErrorCode.InvalidConfig)
        {
            UntieredReason = outcome.Message;
            Configs = NoSettings.SetItems(kept.Where(static it => !IsOfTiers(it.Key))).SetItems(given);
            outcome = await Create(trial, Configs, isTrial: true);
        }
        if (outcome.Error == ErrorCode.None && !exists)
        {
            outcome = await Create(stored with { Name = name }, Configs.SetItems(Restoring), isTrial: false);
        }
        Require(outcome.Error, outcome.Message);
        return !exists;
    }

    /// <summary>Returns all settings that the topic has now.</summary>
    public async EngineTask<IReadOnlyList<DescribedConfig>> Describe()
    {
        var described = (await queries.Configs([name]))[0];
        Require(described.Error, described.Message);
        return described.Entries;
    }

    /// <summary>Gives the topic its <see cref="Configs"/>, and some further ones.</summary>
    public async EngineTask End(IEnumerable<KeyValuePair<string, string>> further)
    {
        Configs = Configs.AddRange(further);
        List<AlterConfigOp> changes =
        [
            .. Configs.Select(static it => new AlterConfigOp(it.Key, it.Value)),
            .. Restoring.Keys.Except(Configs.Keys).Select(static key => new AlterConfigOp(key, null)),
        ];
        var outcome = queries.Require(
            await queries.Admin.AlterConfigs(ConfigResourceKind.Topic, name, changes, TimeoutMs));
        Require(outcome.Error, outcome.Message);
    }

    private static bool IsOfOldCluster(string config) =>
        config.EndsWith(".throttled.replicas", StringComparison.Ordinal)
        || config == "remote.log.copy.disable";

    private void Require(ErrorCode error, string? message)
    {
        if (error != ErrorCode.None)
        {
            throw new MaintenanceException(
                StopCause.Refused, $"topic '{name}': {queries.WordsOf(error, message)}");
        }
    }

    private async EngineTask<TopicOutcome> Create(NewTopic topic, Settings configs, bool isTrial)
    {
        NewTopic[] topics = [topic with { Configs = [.. configs] }];
        return queries.Require(await queries.Admin.CreateTopics(topics, TimeoutMs, isTrial))[0];
    }
}
