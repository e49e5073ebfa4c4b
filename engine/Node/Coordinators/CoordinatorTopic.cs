using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Metadata;
using Testbed.Node.Requests;
using Testbed.Node.Settings;
using Testbed.Wire.Messages;

namespace Testbed.Node.Coordinators;

/// <summary>
/// The topic of the group coordinator or of the transaction coordinator. It is created when a client first
/// looks for such a coordinator.
/// </summary>
/// <param name="node">This node.</param>
/// <param name="controller">The link to the active controller.</param>
/// <param name="name">The topic's name.</param>
/// <param name="prefix">The common prefix of the broker settings for this topic.</param>
internal sealed class CoordinatorTopic(
    NodeContext node, ControllerLink controller, string name, string prefix)
{
    private const int TimeoutMs = 30_000;
    private const int BrokerWaitMs = 5_000;
    private const int PollMs = 100;

    private bool _isCreating;

    public string Name => name;

    /// <summary>
    /// The controller's error message for the last creation attempt; null if there is none.
    /// </summary>
    public string? Problem { get; private set; }

    /// <summary>
    /// Returns the partition that stores a group id or transactional id. Kafka uses Java's String.hashCode,
    /// and maps int.MinValue to 0 because its absolute value overflows.
    /// </summary>
    public static int PartitionOf(string key, int count)
    {
        var hash = 0;
        foreach (var unit in key)
        {
            hash = unchecked((31 * hash) + unit);
        }
        return hash == int.MinValue ? 0 : Math.Abs(hash) % count;
    }

    public void Ensure()
    {
        if (!_isCreating && node.Image.Topic(name) is null)
        {
            _isCreating = true;
            _ = Create();
        }
    }

    private async EngineTask Create()
    {
        var values = node.Settings.Values;
        var factor = await ReplicationFactor();
        var creatable = new CreateTopicsRequestCreatableTopic
        {
            Name = name,
            NumPartitions = values.Int($"{prefix}.num.partitions"),
            ReplicationFactor = (short)factor,
            Configs = Configs(factor),
        };
        var response = await controller.Ask<CreateTopicsResponse>(
            new CreateTopicsRequest { Topics = [creatable] }, TimeoutMs);
        Problem = response?.Topics[0].ErrorMessage;
        _isCreating = false;
    }

    private List<CreateTopicsRequestCreatableTopicConfig> Configs(int factor)
    {
        var isOfGroups = name == GroupCoordinator.Topic;
        List<CreateTopicsRequestCreatableTopicConfig> configs =
        [
            Config("cleanup.policy", "compact"),
            Config("compression.type", isOfGroups ? "producer" : "uncompressed"),
            Config("segment.bytes", SegmentBytes().ToString(CultureInfo.InvariantCulture)),
        ];
        if (!isOfGroups)
        {
            var inSync = Math.Min(factor, node.Settings.Values.Int($"{prefix}.min.isr"));
            configs.Add(Config("min.insync.replicas", inSync.ToString(CultureInfo.InvariantCulture)));
            configs.Add(Config("unclean.leader.election.enable", "false"));
        }
        return configs;
    }

    /// <summary>
    /// Returns the configured segment size, raised to the minimum of segment.bytes. A lower value is valid
    /// for the broker setting, but topic creation would fail and no coordinator would work.
    /// </summary>
    private int SegmentBytes()
    {
        var isKnown = TopicSettingTable.Table.TryGet("segment.bytes", out var definition);
        Invariant.Assert(isKnown);
        return Math.Max(
            node.Settings.Values.Int($"{prefix}.segment.bytes"), (int)(definition.Rule.Least ?? 1));
    }

    /// <summary>
    /// Returns an explicitly configured replication factor unchanged. Otherwise caps Kafka's default of three
    /// at the number of brokers, so that small clusters work. If more brokers may still register, waits
    /// briefly for them first, because the topic is created only once.
    /// </summary>
    private async EngineTask<int> ReplicationFactor()
    {
        var setting = $"{prefix}.replication.factor";
        var factor = node.Settings.Values.Int(setting);
        if (node.Settings.Values.IsGiven(setting))
        {
            return factor;
        }
        var deadline = node.Shard.Now.PlusMs(DecidesAlone ? 0 : BrokerWaitMs);
        while (node.Image.Brokers.Count() < factor && node.Shard.Now < deadline)
        {
            await node.Shard.Delay(PollMs);
        }
        return Math.Min(factor, node.Image.Brokers.Count());
    }

    private bool DecidesAlone =>
        node.Settings is { IsController: true, Voters.Count: <= 1, QuorumBootstrap: [] };

    private static CreateTopicsRequestCreatableTopicConfig Config(string setting, string value) =>
        new() { Name = setting, Value = value };
}
