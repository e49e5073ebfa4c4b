using System;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>Changes the topic of a hazard as an operator would. Use it on a fiber of the test.</summary>
internal sealed class TopicSteps(HazardScene scene, HazardFeed feed)
{
    private const long SpreadMs = 1_000;    // all brokers and coordinators know of a change after this time

    private int _deletedCount;    // of partitions

    public int PartitionCount => scene.Run.Cluster.PartitionCount(scene.Topic);

    public void Delete()
    {
        _deletedCount = PartitionCount;
        Call(admin => admin.DeleteTopicsAsync([scene.Topic]));
        scene.Run.Journal.ForgetReads(scene.Topic);
    }

    /// <summary>Gives the deleted topic the configs that it had from the test.</summary>
    public void Create() => Call(admin => scene.Machine.CreateTopicWith(admin, scene.Topic, _deletedCount));

    public void AddPartition() => Call(admin =>
        admin.CreatePartitionsAsync([new() { Topic = scene.Topic, IncreaseTo = PartitionCount + 1 }]));

    /// <summary>Only finished inputs and fillers expire, so a service can handle every input.</summary>
    public void ExpireRecords()
    {
        var partitions = Enumerable.Range(0, PartitionCount).ToList();
        partitions.ForEach(index => feed.WriteExtra(feed.Next, index));
        Call(admin => admin.DeleteRecordsAsync(
            partitions.Select(index => new TopicPartitionOffset(scene.Topic, index, Offset.End))));
    }

    private void Call(Func<IAdminClient, Task> call)
    {
        feed.CloseProducer();
        using var admin = new ServiceHost(scene.Machine.Host).AdminClient([]);
        call(admin).GetAwaiter().GetResult();
        scene.Sleep(SpreadMs);
    }
}
