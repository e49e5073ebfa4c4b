using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Foundation;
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
        ForImage(brokers, image => image.Topic(name) is null ? $"it lacks the topic {name}" : null);

    public static Task ForLeader(IReadOnlyList<TestBroker> brokers, TopicPartition partition, int leader) =>
        ForImage(brokers, image =>
            image.Topic(partition.Topic)?.Partitions[partition.Partition].Leader == new NodeId(leader)
                ? null
                : $"{partition} has another leader than {leader}");

    /// <summary>
    /// A broker that was paused still believes in its old ISR. So all must also have the same metadata.
    /// </summary>
    public static async Task ForReplicas(IReadOnlyList<TestBroker> brokers)
    {
        var newest = (await NewestImage(brokers).ConfigureAwait(false)).AppliedEnd;
        await ForImage(brokers, image => image.AppliedEnd < newest
            ? "its metadata is outdated"
            : FencedBroker(brokers, image) ?? LaggingReplica(image)).ConfigureAwait(false);
    }

    /// <summary>Waits until the function finds no problem in the metadata of any serving broker.</summary>
    public static async Task ForImage(
        IReadOnlyList<TestBroker> brokers, Func<MetadataImage, string?> problemOf)
    {
        var waited = Stopwatch.StartNew();
        foreach (var broker in brokers)
        {
            while (await ImageOf(broker).ConfigureAwait(false) is { } image
                && problemOf(image) is { } problem)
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

    /// <exception cref="TestClusterException">No broker serves.</exception>
    public static async Task<MetadataImage> NewestImage(IReadOnlyList<TestBroker> brokers)
    {
        var all = await Task.WhenAll(brokers.Select(ImageOf)).ConfigureAwait(false);
        return all.OfType<MetadataImage>().MaxBy(static image => image.AppliedEnd.Value)
            ?? throw new TestClusterException("All brokers are down or paused.");
    }

    private static async Task<MetadataImage?> ImageOf(TestBroker broker) => broker.ServingNode is { } node
        ? (await node.Describe(isComplete: false).ConfigureAwait(false))?.Image
        : null;

    private static string? FencedBroker(IReadOnlyList<TestBroker> brokers, MetadataImage image) => brokers
        .Where(it => image.Broker(new NodeId(it.Id)) is not { IsFenced: false })
        .Select(static it => $"broker {it.Id} is fenced")
        .FirstOrDefault();

    private static string? LaggingReplica(MetadataImage image) => (
        from topic in image.Topics
        from partition in topic.Partitions
        where partition.Replicas.Except(partition.Isr).Any()
        select $"a replica of {topic.Name}-{partition.Index} is not in sync").FirstOrDefault();
}
