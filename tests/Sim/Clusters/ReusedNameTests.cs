using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Tests.Engine.Node;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A new topic gets nothing of a deleted topic that had its name.</summary>
public sealed class ReusedNameTests
{
    private static readonly TopicPartition One = new("t", 0);
    private static readonly NodeId Only = new(1);

    private readonly ClusterBench _bench = new(seed: 1, count: 1, settings: ["log.cleaner.backoff.ms=500"]);

    private PartitionLog Log => _bench.Node(Only).Partitions.Find("t", 0)!.Log;

    /// <summary>Such a checkpoint remains if the topic was recreated while the node was down.</summary>
    [Fact]
    public void It_does_not_start_at_the_saved_offset_of_the_deleted_topic()
    {
        _ = _bench.Node(Only).Directories[0].LogStarts.Save(One, new Offset(5));
        _bench.World.RunForMs(100);

        Create(new NewTopic("t", 1, 1));

        Assert.Equal(0, Log.StartOffset.Value);
        Assert.Null(Log.LogDir.LogStarts.Find(One));
    }

    [Fact]
    public void It_is_compacted_although_the_deleted_topic_was_uncleanable()
    {
        CreateCompacted();
        _bench.Overwrite(Only, "t-0/00000000000000000000.log", position: 100, value: 1);
        RollAndWait();
        Assert.Null(Log.LogDir.CleanerOffsets.Find(One));

        _bench.Run(() => _bench.Admin.DeleteTopics(["t"], 5_000));
        _bench.World.RunForMs(1_000);
        CreateCompacted();
        RollAndWait();

        Assert.Equal(Log.EndOffset, Log.LogDir.CleanerOffsets.Find(One));
    }

    /// <summary>The broker would acknowledge records that it is about to delete.</summary>
    [Fact]
    public void A_deleted_topic_is_not_served_while_its_removal_waits()
    {
        Create(new NewTopic("busy", 1, 1));
        Create(new NewTopic("t", 1, 1));
        var old = _bench.Node(Only).Partitions.Find("t", 0)!;
        _bench.World.Node(Only).Disks[0].Faults = new HeldRequest(static it => it.Path.StartsWith("busy-0"));
        _bench.Do(() => _ = _bench.Admin.DeleteTopics(["busy"], 5_000));
        _bench.World.RunForMs(500);

        _bench.Do(() => _ = new Admin(_bench.Cluster).DeleteTopics(["t"], 5_000));
        _bench.Until(() => _bench.Node(Only).Metadata.Image.Topic("t") is null);

        Assert.False(old.IsRemoved);
        Assert.Null(_bench.Node(Only).Partitions.Find(old.TopicId, 0));
    }

    private void Create(NewTopic topic)
    {
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
        _bench.World.RunForMs(500);
    }

    private void CreateCompacted()
    {
        Create(new NewTopic("t", 1, 1) { Configs = [new("cleanup.policy", "compact")] });
        var producer = new Producer(_bench.Cluster, new ProducerOptions { LingerMs = 0 });
        _bench.Run(() => producer.Prepare("t", _bench.World.Now.PlusMs(10_000)));
        _bench.Send(producer, new ProducerRecord("t", new byte[1], new byte[100]) { Partition = 0 });
    }

    private void RollAndWait()
    {
        _ = Log.Roll();
        _bench.World.RunForMs(5_000);
    }
}
