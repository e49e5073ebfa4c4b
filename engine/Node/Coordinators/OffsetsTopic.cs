using System;
using System.Globalization;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Metadata;
using Testbed.Node.Requests;
using Testbed.Node.Settings;
using Testbed.Wire.Messages;

namespace Testbed.Node.Coordinators;

/// <summary>Creates __consumer_offsets when a client first looks for a group coordinator.</summary>
internal sealed class OffsetsTopic(NodeContext node, ControllerLink controller)
{
    private const string Factor = "offsets.topic.replication.factor";
    private const int TimeoutMs = 30_000;
    private const int BrokerWaitMs = 5_000;
    private const int PollMs = 100;

    private bool _isCreating;

    /// <summary>
    /// The controller's error message for the last creation attempt; null if there is none.
    /// </summary>
    public string? Problem { get; private set; }

    public void Ensure()
    {
        if (!_isCreating && node.Image.Topic(GroupCoordinator.Topic) is null)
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
            Name = GroupCoordinator.Topic,
            NumPartitions = values.Int("offsets.topic.num.partitions"),
            ReplicationFactor = (short)factor,
            Configs =
            [
                Config("cleanup.policy", "compact"),
                Config("compression.type", "producer"),
                Config("segment.bytes", SegmentBytes().ToString(CultureInfo.InvariantCulture)),
            ],
        };
        var response = await controller.Ask<CreateTopicsResponse>(
            new CreateTopicsRequest { Topics = [creatable] }, TimeoutMs);
        Problem = response?.Topics[0].ErrorMessage;
        _isCreating = false;
    }

    /// <summary>
    /// Returns offsets.topic.segment.bytes, raised to the minimum of segment.bytes. A lower value is valid
    /// for the broker setting, but topic creation would fail and no group would work.
    /// </summary>
    private int SegmentBytes()
    {
        var isKnown = TopicSettingTable.Table.TryGet("segment.bytes", out var definition);
        Invariant.Assert(isKnown);
        return Math.Max(
            node.Settings.Values.Int("offsets.topic.segment.bytes"), (int)(definition.Rule.Least ?? 1));
    }

    /// <summary>
    /// Returns an explicitly configured replication factor unchanged. Otherwise caps Kafka's default of three
    /// at the number of brokers, so that small clusters work. If more brokers may still register, waits
    /// briefly for them first, because the topic is created only once.
    /// </summary>
    private async EngineTask<int> ReplicationFactor()
    {
        var factor = node.Settings.Values.Int(Factor);
        if (node.Settings.Values.IsGiven(Factor))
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

    private static CreateTopicsRequestCreatableTopicConfig Config(string name, string value) =>
        new() { Name = name, Value = value };
}
