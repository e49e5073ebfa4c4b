using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Schemas;
using Testbed.Wire;
using ReadRecords = System.Collections.Generic.SortedDictionary<
    int, System.Collections.Generic.List<Testbed.Client.ConsumedRecord>>;

namespace Testbed.Testing;

/// <summary>Reads a topic's committed records for a test, by partition and offset.</summary>
internal sealed class TestReader(BrokerSet brokers, TestAdmin admin)
{
    /// <summary>A step is repeated after this time, perhaps at a new leader.</summary>
    private const long StepMs = 5_000;

    /// <summary>Waits until the topic has at least so many records, and returns all that it has.</summary>
    public async Task<IReadOnlyList<StoredRecord>> Read(string topic, int count, TimeSpan timeout)
    {
        var image = await MetadataWaits.NewestImage(brokers.Serving).ConfigureAwait(false);
        if (count == 0 && image.Topic(topic) is null)
        {
            throw new TestClusterException($"The topic {topic} does not exist.");
        }
        var read = await admin.Run(cluster => Collect(cluster, topic, count, timeout)).ConfigureAwait(false);
        var (schemas, records) = (new ClusterSchemas(brokers), new List<StoredRecord>());
        foreach (var (partition, all) in read)
        {
            foreach (var record in all)
            {
                records.Add(await Decode(schemas, topic, partition, record).ConfigureAwait(false));
            }
        }
        return records;
    }

    private static async EngineTask<ReadRecords> Collect(
        ClusterClient cluster, string topic, int count, TimeSpan timeout)
    {
        var limit = new WaitLimit(cluster.Shard, timeout);
        var (records, positions) = (new ReadRecords(), new Dictionary<int, Offset>());
        while (true)
        {
            var described = await new Admin(cluster).DescribeTopics([topic], StepMs);
            var error = described.Value?[0].Error ?? described.Error;
            foreach (var index in described.Value?[0].Partitions.Select(static it => it.Index) ?? [])
            {
                var from = positions.GetValueOrDefault(index);
                var part = await CommittedReads.Read(cluster, new(topic, index), from, StepMs);
                records.TryAdd(index, []);
                records[index].AddRange(part.Records);
                positions[index] = part.Next;
                if (part.Error != ErrorCode.None)
                {
                    error = part.Error;
                    break;
                }
            }
            var total = records.Values.Sum(static it => it.Count);
            if (error == ErrorCode.None && total >= count)
            {
                return records;
            }
            if (limit.IsOver)
            {
                var state = error switch
                {
                    ErrorCode.None => $"has only {total} of {count} records",
                    ErrorCode.UnknownTopicOrPartition => "does not exist",
                    _ => $"cannot be read ({error.KafkaName()})",
                };
                foreach (var index in error == ErrorCode.None ? records.Keys.ToList() : [])
                {
                    var open =
                        await CommittedReads.DescribeOpenTransaction(cluster, new(topic, index), StepMs);
                    state += open is null ? "" : $", and {open}";
                }
                throw limit.Failure($"the topic {topic} {state}");
            }
            await cluster.Shard.Delay(TestAdmin.PollMs);
        }
    }

    private static async Task<StoredRecord> Decode(
        ClusterSchemas schemas, string topic, int partition, ConsumedRecord record)
    {
        var latestMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();
        return new StoredRecord
        {
            Partition = partition,
            Offset = record.Offset.Value,
            Timestamp = DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(record.TimestampMs, -1, latestMs)),
            Key = await schemas.TextOf(topic, record, FramedPart.Key).ConfigureAwait(false),
            Value = await schemas.TextOf(topic, record, FramedPart.Value).ConfigureAwait(false),
            KeyBytes = record.Key?.ToArray(),
            ValueBytes = record.Value?.ToArray(),
            HeaderBytes = record.Headers.GroupBy(static it => it.Key)
                .ToDictionary(static same => same.Key, static same => same.Last().Value?.ToArray()),
        };
    }
}
