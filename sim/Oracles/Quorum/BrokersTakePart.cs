using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Controller;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks the brokers and partitions of each metadata image against the previous image. An image is checked
/// once, on the first node that applies it.
/// </summary>
/// <remarks>
/// <code>
///   C1   a leader epoch of a partition has one leader
///   C2   partition epochs and leader epochs never decrease
///   C4   each incarnation of a broker has a new broker epoch
///   C5   if a partition has a leader, neither the leader nor an ISR member is fenced, shutting down,
///        or in an offline log directory
///   C9   a broker is unfenced only after it has applied its own registration
/// </code>
/// </remarks>
internal sealed class BrokersTakePart
{
    private readonly SortedDictionary<int, Offset> _applied = [];    // applied metadata offset by node id

    /// <summary>The latest image that any node has applied.</summary>
    public MetadataImage Newest { get; private set; } = new();

    public void Check(World world, NodeId node, MetadataImage image)
    {
        // The maximum over all incarnations is safe, because an earlier incarnation cannot have applied a
        // later registration.
        _applied[node.Value] = Offset.Max(_applied.GetValueOrDefault(node.Value), image.AppliedEnd);
        if (image.AppliedEnd <= Newest.AppliedEnd)
        {
            return;
        }
        if (world.Promises.Judges(["C1", "C2", "C4", "C5"], world.Damage.ExcuseForMetadata))
        {
            CheckChanges(world, node, image);
        }
        Newest = image.Copy();
    }

    private void CheckChanges(World world, NodeId node, MetadataImage image)
    {
        foreach (var broker in image.Brokers)
        {
            if (Newest.Broker(broker.Id) is not { } before)
            {
                continue;
            }
            if (broker.IsFenced && !before.IsFenced && broker.Epoch == before.Epoch)
            {
                world.Trace.Mark(broker.Id, "broker-fenced");
            }
            if (!IsNext(before, broker))
            {
                Fail("C4", $"broker {broker.Id} goes from epoch {before.Epoch} to {broker.Epoch}");
            }
            // The broker epoch is the offset of the broker's registration record.
            var applied = _applied.GetValueOrDefault(broker.Id.Value);
            if (before.IsFenced && !broker.IsFenced && world.Promises.Judges("C9")
                && applied.Value <= broker.Epoch)
            {
                Fail("C9", $"broker {broker.Id} is unfenced in epoch {broker.Epoch}, but applied metadata "
                    + $"up to {applied} only");
            }
        }
        foreach (var topic in image.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                Check(topic, partition, image, Fail);
            }
        }

        void Fail(string id, string words) =>
            world.Fail(new BrokenPromise(id, $"metadata up to {image.AppliedEnd}: {words}"), node);
    }

    private static bool IsNext(BrokerImage before, BrokerImage after) =>
        after.IncarnationId == before.IncarnationId
            ? after.Epoch == before.Epoch
            : after.Epoch > before.Epoch;

    private void Check(
        TopicImage topic, PartitionImage partition, MetadataImage image, Action<string, string> fail)
    {
        var name = $"{topic.Name}-{partition.Index}";
        var takingPart = partition.Isr.Append(partition.Leader.Value);
        if (partition.Leader != NodeId.None
            && !takingPart.All(id => image.Broker(new NodeId(id)) is { IsActive: true } broker
                && broker.HasOnline(partition.DirectoryOf(id))))
        {
            fail("C5", $"{name} is led by {partition.Leader} with {string.Join(',', partition.Isr)} in sync, "
                + "but some of them are fenced, shutting down or offline");
        }
        var before = Newest.Topic(topic.Id)?.Partitions.ElementAtOrDefault(partition.Index);
        if (before is null)
        {
            return;
        }
        if (partition.LeaderEpoch < before.LeaderEpoch || partition.PartitionEpoch < before.PartitionEpoch)
        {
            fail("C2", $"{name} goes back to leader epoch {partition.LeaderEpoch}");
        }
        if (partition.LeaderEpoch == before.LeaderEpoch && partition.Leader != before.Leader)
        {
            fail("C1", $"{name} is led by {before.Leader} and {partition.Leader} in epoch "
                + $"{partition.LeaderEpoch}");
        }
    }
}
