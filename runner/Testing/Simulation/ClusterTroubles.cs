using System;
using Testbed.Testing.Simulation.Clients;
using Testbed.Testing.Simulation.Runs;

namespace Testbed.Testing.Simulation;

/// <summary>
/// Causes troubles that no usual run draws, because a correct service may stop or lose records in them.
/// </summary>
public static class ClusterTroubles
{
    /// <summary>
    /// Waits until the topic's inputs are stored, and deletes the topic. CreateTopic, Produce or a service's
    /// producer can then create it again.
    /// </summary>
    /// <exception cref="InvalidOperationException">The topic does not exist.</exception>
    public static void DeleteTopic(this SimulatedCluster cluster, string topic) =>
        new TopicRemoval(cluster.Machine, topic).DeleteTopic();

    /// <summary>
    /// Waits until the topic's inputs are stored, and deletes all its records as retention would. The
    /// offsets of later records continue, and the committed offsets stay.
    /// </summary>
    /// <exception cref="InvalidOperationException">The topic does not exist.</exception>
    public static void ExpireRecords(this SimulatedCluster cluster, string topic) =>
        new TopicRemoval(cluster.Machine, topic).ExpireRecords();

    /// <summary>
    /// Lowers queue.buffering.max.messages for the producers of all services, so that a burst or an outage
    /// fills their queues. Produce and ProduceAsync then fail with Local_QueueFull.
    /// </summary>
    /// <param name="cluster">The cluster of the test.</param>
    /// <param name="records">The length of each queue; at least 1.</param>
    public static void LimitProducerQueues(this SimulatedCluster cluster, int records)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(records);
        ClientTerms.Of(cluster.Scenario.Parts).QueueLengthMax = records;
    }

    /// <summary>
    /// Makes the brokers refuse this SASL password or OAuth token from now on, also on open connections. A
    /// client keeps trying, and works again when it has other credentials.
    /// </summary>
    public static void ExpireCredential(this SimulatedCluster cluster, string secret)
    {
        ArgumentNullException.ThrowIfNull(secret);
        ClientTerms.Of(cluster.Scenario.Parts).ExpiredSecrets.Add(secret);
        cluster.Scenario.Journal.OnTrouble("let a credential expire");
    }

    /// <summary>
    /// Makes each client with a refresh handler for OAUTHBEARER call that handler, and work only while its
    /// token is valid. Call this before the services start.
    /// </summary>
    public static void RequireTokens(this SimulatedCluster cluster) =>
        ClientTerms.Of(cluster.Scenario.Parts).RequiresTokens = true;
}
