using System;
using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Sim.Plans;

/// <summary>A topic that the plan's clients use.</summary>
public sealed record TopicPlan
{
    internal const string FlushMessages = "flush.messages";
    internal const string FlushMs = "flush.ms";
    internal const string Unclean = "unclean.leader.election.enable";

    public required string Name { get; init; }

    public int Partitions { get; init; } = 1;

    public int Replicas { get; init; } = 1;

    /// <summary>The offset at which each partition starts, as if earlier records had been deleted.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long FirstOffset { get; init; }

    /// <summary>Settings that differ from the defaults.</summary>
    public ImmutableSortedDictionary<string, string> Configs { get; init => field = TextOrder.Of(value); } =
        TextOrder.Empty<string>();

    /// <summary>
    /// How many replicas of a partition may lose unsynced data in crashes until they have caught up. Null
    /// means unlimited with durability=fsync or flush.messages=1, and 0 otherwise. In further crashes the
    /// simulator preserves unsynced data, because losing acknowledged records would then be legal.
    /// </summary>
    public int? LossyCrashesMax { get; init; }

    /// <summary>
    /// Whether cleanup.policy includes compact. Such a topic needs one partition. Only keyed producers and
    /// transactional clients may write to it.
    /// </summary>
    [JsonIgnore]
    public bool IsCompacted => CleansBy("compact");

    /// <summary>Whether cleanup.policy includes delete, which is the default.</summary>
    [JsonIgnore]
    public bool IsDeleted => !Configs.ContainsKey("cleanup.policy") || CleansBy("delete");

    internal bool IsTiered => TieredTopics.IsEnabledIn(Configs);

    internal NewTopic ToCreate() => new(Name, Partitions, (short)Replicas) { Configs = [.. Configs] };

    /// <summary>Returns the value of a numeric config; null if the plan does not set it.</summary>
    internal long? Number(string config) => Configs.TryGetValue(config, out var told)
        ? long.Parse(told, CultureInfo.InvariantCulture)
        : null;

    private bool CleansBy(string policy) =>
        Configs.TryGetValue("cleanup.policy", out var told)
        && told.Contains(policy, StringComparison.Ordinal);
}
