using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Maintenance.Queries;

/// <summary>
/// Asks a cluster on behalf of an operator. A question without an answer throws a
/// <see cref="MaintenanceException"/>, so that a failure never counts as "no".
/// </summary>
internal sealed class ClusterQueries(ClusterClient client)
{
    public const long TimeoutMs = 10_000;
    public const long ChangeTimeoutMs = 20_000;

    public ClusterClient Client => client;

    public IShard Shard => client.Shard;

    public Admin Admin { get; } = new(client);

    /// <summary>Puts a failure into words. A command adds the advice about its own flags.</summary>
    public Func<AdminResult<object>, string> Explain { get; init; } =
        static it => it.Message is null ? it.Error.KafkaName() : $"{it.Error.KafkaName()}: {it.Message}";

    /// <summary>
    /// Metadata names a broker whose only copy is offline as the leader, so that clients get its storage
    /// error. The partition then has an empty ISR, or lists that replica as offline.
    /// </summary>
    public static PartitionDescription WithTrueLeader(PartitionDescription it) =>
        it.Isr.Count > 0 && !it.Offline.Contains(it.Leader.Value) ? it : it with { Leader = NodeId.None };

    public T Require<T>(AdminResult<T> result)
        where T : class =>
        result.IsOk ? result.Value : throw new MaintenanceException(StopCause.Unknown, WordsOf(result));

    public string WordsOf<T>(AdminResult<T> result)
        where T : class => Explain(result.With<object>(static it => it));

    public string WordsOf(ErrorCode error, string? message) =>
        Explain(AdminResult<object>.Refused(error, message));

    public async EngineTask<IReadOnlyList<TopicDescription>> Topics() =>
    [
        .. Require(await Admin.ListTopics(TimeoutMs))
            .Select(static it => it with { Partitions = [.. it.Partitions.Select(WithTrueLeader)] }),
    ];

    /// <summary>Returns all settings of these topics. A topic that was just deleted has none.</summary>
    public async EngineTask<IReadOnlyList<ConfigDescription>> Configs(IEnumerable<string> topics) =>
        topics.ToList() is [_, ..] names
            ? Require(await Admin.DescribeConfigs(ConfigResourceKind.Topic, names, TimeoutMs))
            : [];

    /// <summary>Returns a running broker's settings, which only the broker itself can tell.</summary>
    public async EngineTask<IReadOnlyList<DescribedConfig>> SettingsOf(int broker) =>
    [
        .. Require(await Admin.DescribeConfigs(ConfigResourceKind.Broker, [$"{broker}"], TimeoutMs))
            .SelectMany(static it => it.Entries),
    ];

    /// <summary>Changes settings. A topic may have been deleted meanwhile.</summary>
    public async EngineTask Alter(ConfigResourceKind kind, string name, IReadOnlyList<AlterConfigOp> changes)
    {
        var outcome = Require(await Admin.AlterConfigs(kind, name, changes, ChangeTimeoutMs));
        if (outcome.Error is not (ErrorCode.None or ErrorCode.UnknownTopicOrPartition))
        {
            throw new MaintenanceException(
                StopCause.Refused,
                $"{changes[0].Name} of {(kind == ConfigResourceKind.Topic ? "topic" : "broker")} {name} "
                    + $"cannot be changed: {WordsOf(outcome.Error, outcome.Message)}");
        }
    }

    /// <summary>Starts a question for each item at once. The question must not throw.</summary>
    public static async EngineTask<List<TResult>> AskEach<TItem, TResult>(
        IEnumerable<TItem> items, Func<TItem, EngineTask<TResult>> ask)
    {
        var results = new List<TResult>();
        foreach (var question in items.Select(ask).ToList())
        {
            results.Add(await question);
        }
        return results;
    }
}
