using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;

namespace Testbed.Tests.Engine.Node;

/// <summary>
/// Tracks which replicas of each partition have every committed record, as the ISR and ELR must guarantee
/// (I2). Brokers that stop uncleanly lose records.
/// </summary>
internal sealed class CommittedRecords
{
    private readonly SortedDictionary<(Uuid Topic, int Partition), SortedSet<int>> _complete = [];

    /// <summary>The high watermark has moved: only these replicas are known to have all below it.</summary>
    public void Commit(Uuid topic, int partition, IEnumerable<int> holders) =>
        _complete[(topic, partition)] = [.. holders];

    /// <summary>A replica has fetched all there is.</summary>
    public void CatchUp(Uuid topic, int partition, int replica) => _complete[(topic, partition)].Add(replica);

    /// <summary>The broker's machine has lost what was not synced.</summary>
    public void Lose(int broker)
    {
        foreach (var replicas in _complete.Values)
        {
            replicas.Remove(broker);
        }
    }

    /// <summary>Checks that every replica that can win a clean election has all committed records.</summary>
    public void Check(MetadataImage image)
    {
        foreach (var topic in image.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                Check(topic, partition);
            }
        }
    }

    private void Check(TopicImage topic, PartitionImage partition)
    {
        if (!_complete.TryGetValue((topic.Id, partition.Index), out var complete))
        {
            complete = [.. partition.Isr];
            _complete.Add((topic.Id, partition.Index), complete);
        }
        if (partition is { IsRecovering: true, Isr: [var survivor] } && !complete.Contains(survivor))
        {
            complete.Clear();    // the unclean election declared the survivor's missing records lost
            complete.Add(survivor);
        }
        foreach (var replica in partition.Isr.Concat(partition.Elr))
        {
            ControllerPromises.Demand(
                complete.Contains(replica),
                $"I2: {replica} may lead {topic.Name}-{partition.Index} and lacks committed records");
        }
    }
}
