using System;
using System.Linq;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Stage;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation.Runs;

/// <summary>Deletes a topic or its records for the test, and retries while faults hit the brokers.</summary>
internal sealed class TopicRemoval(TestMachine machine, string topic)
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private RunCluster Cluster => machine.Host.Cluster;

    public void DeleteTopic()
    {
        Repeat(admin => Cluster.HasTopic(topic) ? admin.DeleteTopicsAsync([topic]) : Task.CompletedTask);
        machine.Host.Journal.OnTrouble($"deleted the topic {topic}");
        machine.Host.Journal.ForgetReads(topic);
    }

    public void ExpireRecords()
    {
        Repeat(admin => admin.DeleteRecordsAsync(Enumerable.Range(0, Cluster.PartitionCount(topic))
            .Select(index => new TopicPartitionOffset(topic, index, Offset.End))));
        machine.Host.Journal.OnTrouble($"let the records of {topic} expire");
    }

    private void Repeat(Func<IAdminClient, Task> call)
    {
        if (!Cluster.HasTopic(topic))
        {
            throw new InvalidOperationException($"The topic {topic} does not exist; create it first.");
        }
        machine.RemovedTopics.Add(topic);
        machine.SetUp(async host =>
        {
            await machine.FeedOf(topic);
            using var admin = host.AdminClient([]);
            while (true)
            {
                try
                {
                    await call(admin);
                    return true;
                }
                catch (KafkaException)
                {
                    await Task.Delay(RetryPause, host.Time);
                }
            }
        });
    }
}
