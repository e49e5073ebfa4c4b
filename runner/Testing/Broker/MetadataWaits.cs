using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
using Testbed.Node;
using Testbed.Node.Controller;

namespace Testbed.Testing;

/// <summary>
/// Waits until each serving broker knows a fact. A test's next request may go to any of them.
/// </summary>
internal static class MetadataWaits
{
    private const int SecondsMax = 30;
    private const int PollMs = 5;

    public static Task ForTopic(IReadOnlyList<TestBroker> brokers, string name) =>
        Until(brokers, status => status.Image.Topic(name) is null ? $"it lacks the topic {name}" : null);

    /// <summary>
    /// A broker that was paused still believes in its old ISR. So all must also have the same metadata.
    /// </summary>
    public static async Task ForReplicas(IReadOnlyList<TestBroker> brokers)
    {
        var all = await Task.WhenAll(brokers.Select(StatusOf)).ConfigureAwait(false);
        var newest = all.Max(static it => it?.Image.AppliedEnd.Value);
        await Until(brokers, status => status.Image.AppliedEnd.Value < newest
            ? "its metadata is outdated"
            : FencedBroker(brokers, status.Image) ?? LaggingReplica(status.Image)).ConfigureAwait(false);
    }

    public static async Task<NodeStatus?> StatusOf(TestBroker broker) =>
        broker.ServingNode is { } node ? await node.Describe(isComplete: false).ConfigureAwait(false) : null;

    private static string? FencedBroker(IReadOnlyList<TestBroker> brokers, MetadataImage image) => brokers
        .Where(it => image.Broker(new NodeId(it.Id)) is not { IsFenced: false })
        .Select(static it => $"broker {it.Id} is fenced")
        .FirstOrDefault();

    private static string? LaggingReplica(MetadataImage image) => (
        from topic in image.Topics
        from partition in topic.Partitions
        where partition.Replicas.Except(partition.Isr).Any()
        select $"a replica of {topic.Name}-{partition.Index} is not in sync").FirstOrDefault();

    private static async Task Until(IReadOnlyList<TestBroker> brokers, Func<NodeStatus, string?> problemOf)
    {
        var waited = Stopwatch.StartNew();
        foreach (var broker in brokers)
        {
            while (await StatusOf(broker).ConfigureAwait(false) is { } status
                && problemOf(status) is { } problem)
            {
                if (waited.Elapsed.TotalSeconds > SecondsMax)
                {
                    throw new TestClusterException(
                        $"After {SecondsMax} s, broker {broker.Id} says: {problem}.");
                }
                await Task.Delay(PollMs).ConfigureAwait(false);
            }
        }
    }
}
