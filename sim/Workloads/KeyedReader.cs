using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>Reads a compacted topic of one partition from its beginning to its end, once.</summary>
internal sealed class KeyedReader(ClientContext client, ExpectedTopic topic)
{
    private const long PollMs = 1_000;

    public async EngineTask Run()
    {
        await client.Topics.Create(topic.Plan);
        var partition = topic.Partition(0);
        var end = await client.FindEnd(partition);
        var consumer = new PartitionConsumer(client.Cluster, new ConsumerOptions
        {
            FetchWaitMs = 200,
            RequestTimeoutMs = ClientPrograms.RequestTimeoutMs,
        });
        consumer.Assign(partition, Offset.Zero);
        while (consumer.Position(partition) < end)
        {
            Take(await consumer.Poll(PollMs));
        }
        if (client.Expected.Promises.Judges(["P1", "compacted-value"], client.Expected.ExcuseForAll))
        {
            client.Check(topic.Latest.OnComplete());
        }
        client.Expected.Done.Add(client.Node.Value);
    }

    private void Take(ConsumerPoll poll)
    {
        if (poll.Partition is null)
        {
            return;
        }
        if (poll.Error != ErrorCode.None && !client.Expected.IsDamaged)
        {
            var words = $"{poll.Partition} could not be read from {poll.Next}: got {poll.Error}";
            client.Check(new BrokenPromise("F6", words));
            return;
        }
        foreach (var record in poll.Records)
        {
            client.Check(KeyedRecord.Read(record) is { } read
                ? topic.Latest.OnRead(read.Key, read.Number)
                    ?? topic.Values.OnRead(read.Key, read.Number, record, client.Expected.IsDamaged)
                : new BrokenPromise("unsent-read", $"offset {record.Offset} holds a record never sent"));
        }
    }
}
