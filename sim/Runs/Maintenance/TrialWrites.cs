using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim.Workloads;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Sim.Runs;

/// <summary>Writes the records of a trial, with acks=all and without retries.</summary>
internal static class TrialWrites
{
    /// <summary>Gives each partition one record in one request. Returns whether all are stored.</summary>
    public static async EngineTask<bool> Send(
        ClientContext client, TopicImage topic, NodeId leader, IEnumerable<int> partitions, long timeoutMs)
    {
        var data = new ProduceRequestTopicProduceData
        {
            Name = topic.Name,
            TopicId = topic.Id,
            PartitionData = [.. partitions.Select(index =>
                new ProduceRequestPartitionProduceData { Index = index, Records = OneRecord(client.Shard) })],
        };
        var request = new ProduceRequest { Acks = -1, TimeoutMs = (int)timeoutMs, TopicData = [data] };
        var outcome = await client.Cluster.Send<ProduceResponse>(leader, request, new(2 * timeoutMs));
        return outcome.Response is { Responses: [var response] }
            && response.PartitionResponses.TrueForAll(static it => it.ErrorCode == ErrorCode.None);
    }

    private static RecordData OneRecord(IShard shard)
    {
        var builder = new RecordBatchBuilder(shard.Buffers);
        builder.Begin(RecordBatchOptions.Default);
        builder.Append(shard.WallMs, "key"u8.ToArray(), "value"u8.ToArray());
        var batch = builder.Build();
        var records = RecordData.Copied(batch.Memory.ToArray());
        batch.Release();
        builder.Release();
        return records;
    }
}
