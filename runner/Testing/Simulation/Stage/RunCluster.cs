using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Sim.Clusters;
using Testbed.Sim.Runs;

namespace Testbed.Testing.Simulation.Stage;

/// <summary>The brokers and topics of a run, as the simulator sees them without a request.</summary>
internal sealed class RunCluster(ScenarioStage stage)
{
    public long AcknowledgedCount { get; set; }

    public IReadOnlyList<NetworkAddress> Bootstrap => stage.Bootstrap;

    public IEnumerable<BrokerMachine> Brokers => stage.Machines;

    /// <summary>The last time at which a client read or wrote a record.</summary>
    public Instant ActiveAt { get; private set; }

    /// <summary>The partitions of all topics, including the internal ones.</summary>
    public IEnumerable<TopicPartition> Partitions => stage.Oracles.NewestMetadata.Topics.SelectMany(
        static topic =>
            topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index)));

    public void OnActivity() => ActiveAt = stage.World.Now;

    /// <summary>The oracles of transactions cannot follow a topic's deletion.</summary>
    public void OnDeletingTopic() => stage.Oracles.SkipTransactionChecks();

    /// <summary>The promise G8 lets only expiry remove a committed offset.</summary>
    public void OnDeletingOffsets() => stage.World.Waived.Add("G8");

    public bool HasTopic(string name) => PartitionCount(name) > 0;

    public int PartitionCount(string topic) =>
        stage.Oracles.NewestMetadata.Topic(topic)?.Partitions.Count ?? 0;

    /// <summary>
    /// Whether all running brokers know the topic, so that no client is told it is missing.
    /// </summary>
    public bool IsKnownEverywhere(string topic) => stage.Oracles.NewestMetadata.Topic(topic) is { } known
        && stage.World.Nodes.All(node => node.View?.Knows(known.Id) != false);

    public PartitionView? Leader(TopicPartition partition) => stage.World.Nodes
        .Select(node => node.View?.Find(partition))
        .FirstOrDefault(static view => view is { Role: "leader" });
}
