using Testbed.Client;
using Testbed.Foundation;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Tests a consumer that still knows a topic that was deleted and perhaps recreated.</summary>
public sealed class ForgottenTopicTests
{
    private static readonly TopicPartition One = new("t", 0);
    private static readonly TopicPartition Other = new("u", 0);

    private readonly ClusterBench _bench = new(seed: 7, count: 1);

    public ForgottenTopicTests()
    {
        NewTopic[] topics = [new("t", 2, 1), new("u", 2, 1)];
        _bench.Run(() => _bench.Admin.CreateTopics(topics, 5_000));
        _bench.SendAll(One, 3);
        _bench.SendAll(Other, 3);
        var admin = new Admin(NewClient());    // another client: the consumer's hears nothing of it
        _bench.Run(() => admin.DeleteTopics(["t"], 5_000));
        _bench.World.RunForMs(2_000);
    }

    /// <summary>It names its partitions itself.</summary>
    [Fact]
    public void It_reads_the_new_one()
    {
        Remake();
        var consumer = NewConsumer(_bench.Cluster);
        _bench.Do(() => consumer.Assign([One]));
        Assert.Equal(4, Read(consumer, 4));
    }

    /// <summary>It is a member of a group that another one leads.</summary>
    [Fact]
    public void It_reads_its_part_of_the_new_one()
    {
        Remake();
        var (leader, member) = (NewConsumer(NewClient()), NewConsumer(_bench.Cluster));
        _bench.Do(() => leader.Subscribe(["t", "u"]));
        Read(leader, int.MaxValue, polls: 20);
        _bench.Do(() => member.Subscribe(["t", "u"]));
        for (var i = 0; i < 60; i++)
        {
            Read(leader, 1, polls: 1);
            Read(member, 1, polls: 1);
        }
        Assert.Equal(2, member.Assignment.Count);
        Assert.All(member.Assignment, one => Assert.True(member.Position(one) >= Offset.Zero, $"{one}"));
    }

    /// <summary>The one that is gone does not hold up the other.</summary>
    [Fact]
    public void It_reads_the_topic_that_is_there()
    {
        var consumer = NewConsumer(_bench.Cluster);
        _bench.Do(() => consumer.Assign([One, Other]));
        Assert.Equal(3, Read(consumer, 3, polls: 10));
    }

    private void Remake()
    {
        var admin = new Admin(NewClient());
        _bench.Run(() => admin.CreateTopics([new NewTopic("t", 2, 1)], 5_000));
        var producer = new Producer(NewClient(), new ProducerOptions { LingerMs = 0 });
        _bench.Run(() => producer.Prepare("t", _bench.World.Now.PlusMs(10_000)));
        for (var i = 0; i < 4; i++)
        {
            _bench.Send(producer, new ProducerRecord("t", null, new byte[1]) { Partition = 0 });
        }
    }

    private ClusterClient NewClient() => new(
        _bench.Cluster.Shard, new ClusterOptions { Bootstrap = [new NetworkAddress("n1", 9092)] });

    private static GroupConsumer NewConsumer(ClusterClient cluster) => new(
        cluster,
        new GroupOptions { GroupId = "g", OffsetReset = OffsetReset.Earliest },
        new ConsumerOptions());

    /// <summary>How many records come within so many polls of ten seconds.</summary>
    private int Read(GroupConsumer consumer, int count, int polls = 60)
    {
        var read = 0;
        for (var i = 0; i < polls && read < count; i++)
        {
            read += _bench.Run(() => consumer.Poll(polls == 60 ? 10_000 : 500)).Records.Count;
        }
        return read;
    }
}
