using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Registry;

/// <summary>
/// Asks other brokers whether this node's metadata of the registry's topic is current. A node that is cut
/// off may still take a deposed leader for the leader, and would then deny an acknowledged schema.
/// </summary>
internal sealed class MetadataConfirmation(NodeContext node, RegistryLinks links)
{
    private const long ControllerWaitMs = 2_000;
    private const long PollMs = 50;

    /// <summary>
    /// Whether no broker knows the topic. A fenced broker may stay silent. It is asked all the same, because
    /// this node may not have learned yet that it is unfenced.
    /// </summary>
    public async EngineTask<bool> ConfirmAbsence()
    {
        var others = OtherBrokers(areFenced: false);
        var fenced = OtherBrokers(areFenced: true);
        if (fenced.Count > 0 && await Poll(fenced, needed: 1, static it => it.ErrorCode == ErrorCode.None))
        {
            return false;
        }
        if (others.Count == 0 && !await HearsController())
        {
            return false;
        }
        return node.Quorum!.LiveLeader != NodeId.None && await Poll(
            others, others.Count, static it => it.ErrorCode == ErrorCode.UnknownTopicOrPartition);
    }

    /// <summary>
    /// Whether no later leader has committed a record. At least min.insync.replicas replicas would know
    /// that leader's epoch, so fewer may stay silent. If the minimum is 1, all unfenced replicas must
    /// respond. The caller asks the leader.
    /// </summary>
    public EngineOp<bool> ConfirmLeader(TopicImage topic)
    {
        var partition = topic.Partitions[0];
        var silentMax = Math.Min(node.SettingsOf(topic.Name).MinInSyncReplicas, partition.Replicas.Count) - 1;
        var others = partition.Replicas
            .Where(it => silentMax > 0 || node.Image.Broker(new NodeId(it)) is { IsFenced: false })
            .Where(it => it != partition.Leader.Value && it != node.Settings.NodeId.Value)
            .ToList();
        var needed = others.Count - silentMax;
        if (needed <= 0 && partition.Leader == node.Settings.NodeId)
        {
            // The partition may have gained replicas, which can commit without this cut-off leader.
            others = OtherBrokers(areFenced: false);
            needed = Math.Min(1, others.Count);
        }
        return Poll(others, needed, it => it.TopicId == topic.Id
            && it.Partitions.Find(static one => one.PartitionIndex == 0)?.LeaderEpoch
                <= partition.LeaderEpoch.Value);
    }

    /// <summary>
    /// Without another broker to ask, only the controller shows that this node is not cut off. The first
    /// response may have been on its way already, so the node waits for two.
    /// </summary>
    private async EngineTask<bool> HearsController()
    {
        var (quorum, deadline) = (node.Quorum!, node.Shard.Now.PlusMs(ControllerWaitMs));
        var wanted = quorum.Leader == node.Settings.NodeId ? 0 : quorum.ServedFetchCount + 2;
        while (quorum.ServedFetchCount < wanted && node.Shard.Now < deadline && !links.IsStopped)
        {
            await node.Shard.Delay(PollMs);
        }
        return quorum.ServedFetchCount >= wanted && node.Image.Topic(RegistryService.Topic) is null;
    }

    private List<int> OtherBrokers(bool areFenced) => node.Image.Brokers
        .Where(it => it.IsFenced == areFenced && it.Id != node.Settings.NodeId)
        .Select(static it => it.Id.Value)
        .ToList();

    /// <summary>Completes as soon as enough brokers agree, or when all have had their turn.</summary>
    private EngineOp<bool> Poll(List<int> brokers, int needed, Predicate<MetadataResponseTopic> agrees)
    {
        var result = new EngineOp<bool>(node.Shard);
        var pending = brokers.Count;
        if (needed <= 0)
        {
            result.Complete(true);
            return result;
        }
        brokers.ForEach(broker => _ = Ask(new NodeId(broker)));
        return result;

        async EngineTask Ask(NodeId broker)
        {
            var response = await links.Ask<MetadataResponse>(broker, new MetadataRequest
            {
                Topics = [new() { Name = RegistryService.Topic }],
                AllowAutoTopicCreation = false,
            });
            needed -= response is { Topics: [var topic] } && agrees(topic) ? 1 : 0;
            pending--;
            if (!result.IsCompleted && (needed == 0 || pending == 0))
            {
                result.Complete(needed == 0);
            }
        }
    }
}
