using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>
/// Compaction has removed all records of a leader epoch, and the next leader copies the compacted log.
/// </summary>
public sealed class CompactedEpochTests
{
    private static readonly TopicPartition One = new("c", 0);

    private readonly ClusterBench _bench = new(seed: 31, count: 5);

    /// <param name="forgetsEpoch">The next leader lacks the epoch, as after Kafka's compaction.</param>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_copy_knows_the_epoch_and_its_consumer_continues(bool forgetsEpoch)
    {
        var (first, next) = (_bench.Others[0], _bench.Others[1]);
        var topic = new CompactedTopic(_bench, [first.Value]);
        topic.Write("base", "1");
        Bounce(topic, first);
        topic.BeginToWrite();
        topic.Write("x", "1");
        var consumer = new PartitionConsumer(
            _bench.Cluster, new ConsumerOptions { StopsWhereTruncated = true });
        _bench.Do(() => consumer.Assign(One, Offset.Zero));
        Assert.Equal(2, Read(consumer));

        Bounce(topic, first);
        topic.Write("x", "2");
        topic.LetClean();
        topic.Reassign(next.Value);
        _bench.Until(() => topic.Image.Replicas.Count == 1 && topic.Image.Leader == next);
        var epochs = topic.Copy(next).Log.Epochs;
        Assert.Contains(epochs.Starts, static one => one.Start.Value == 1);
        if (forgetsEpoch)
        {
            var later = epochs.Starts.Where(static one => one.Start.Value > 1).ToList();
            epochs.TruncateFromEnd(new Offset(1));
            later.ForEach(one => epochs.Assign(one.Epoch, one.Start));
        }
        Assert.NotEqual(0, Read(consumer));
    }

    private void Bounce(CompactedTopic topic, NodeId leader)
    {
        _bench.Crash(leader, CrashKind.Process);
        _bench.Until(() => topic.Image.Leader != leader);
        _bench.World.Restart(leader);
        _bench.Until(() => _bench.IsBooted(leader) && topic.Image.Leader == leader);
    }

    /// <summary>Returns the number of records up to the end.</summary>
    private int Read(PartitionConsumer consumer)
    {
        var count = 0;
        while (_bench.Run(() => consumer.Poll(3_000)) is { IsNothing: false } poll)
        {
            Assert.Equal(ErrorCode.None, poll.Error);
            count += poll.Records.Count;
        }
        return count;
    }
}
