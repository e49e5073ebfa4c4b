using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>A workload that uses the partitions of a topic in every way, in random order.</summary>
internal sealed class ChurnerProgram(ClientContext client, ExpectedTopic topic, ChurnerPlan plan)
{
    private const long TimeoutMs = 3_000;
    private const long RestMsMax = 2_500;
    private const int FinalReads = 6;

    private readonly Prng _random = client.Shard.Random("workload");
    private readonly Admin _admin = new(client.Cluster);
    private readonly ChurnWriter _writer = new(client, plan);
    private readonly ChurnReader _reader = new(client);

    public async EngineTask Run()
    {
        await client.Topics.Create(topic.Plan);
        while (client.Expected.IsWorkTime)
        {
            await (_random.Below(100) switch
            {
                < 62 => _writer.Send(AnyPartition()),
                < 80 => _writer.End(),
                < 83 => _writer.Abandon(),
                < 86 when plan.Deletes => Delete(AnyPartition()),
                _ => _reader.Check(AnyPartition()),
            });
            await client.Shard.Delay(_random.Between(1, _random.Chance(1, 60) ? RestMsMax : plan.PauseMsMax));
        }
        await _writer.End();
        await _writer.Abandon();
        for (var i = 0; i < FinalReads; i++)
        {
            await _reader.Check(AnyPartition());
            await client.Shard.Delay(RestMsMax / FinalReads);
        }
        client.Expected.Done.Add(client.Node.Value);
    }

    private TopicPartition AnyPartition() => topic.Partition(_random.Below(topic.Plan.Partitions));

    private async EngineTask Delete(TopicPartition partition)
    {
        if (client.Expected.ReadableEnd(partition)?.Value is { } end && end > topic.Plan.FirstOffset)
        {
            var before = _random.Chance(1, 8) ? end : _random.Between(topic.Plan.FirstOffset, end);
            client.Expected.Oracles.Audit!.Starts.Allow(partition, new Offset(before));
            _ = await _admin.DeleteRecords(partition, before, TimeoutMs);
        }
    }
}
