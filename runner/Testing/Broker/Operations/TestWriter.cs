using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.Json;
using System.Threading.Tasks;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Schemas;
using Testbed.Wire.Records;

namespace Testbed.Testing;

/// <summary>Writes a test's records. It encodes all of them first, so that a mistake writes none.</summary>
internal sealed class TestWriter(BrokerSet brokers, TestAdmin admin)
{
    private const string Factor = "default.replication.factor";

    /// <summary>The broker decides whether a record is too large.</summary>
    private static readonly ProducerOptions Options = new()
    {
        LingerMs = 1,
        DeliveryTimeoutMs = TestAdmin.TimeoutMs,
        RequestTimeoutMs = TestAdmin.TimeoutMs / 3,
        RecordBytesMax = Limits.RequestMaxBytes,
        BufferBytesMax = long.MaxValue,
    };

    public async Task Write(string topic, IEnumerable<NewRecord> records, bool withSchema)
    {
        var (keys, values) = withSchema ? await EncodersOf(topic).ConfigureAwait(false) : default;
        var encoded = records.Select((record, index) => Encode(topic, record, index, keys, values)).ToList();
        var image = await MetadataWaits.NewestImage(brokers.Serving).ConfigureAwait(false);
        var settings = brokers.All[0].Settings;
        var partitionCount = image.Topic(topic)?.Partitions.Count ?? (settings.IsAutoCreateEnabled
            ? settings.Values.Int("num.partitions")
            : throw new TestClusterException($"The topic {topic} does not exist. Create it first."));
        var factor = settings.Values.Int(Factor);
        if (image.Topic(topic) is null && factor > brokers.All.Count)
        {
            throw new TestClusterException(
                $"{topic} cannot be created: {Factor}={factor} needs more brokers.");
        }
        if (encoded.Find(it => it.Partition < 0 || it.Partition >= partitionCount).Partition is { } missing)
        {
            throw new TestClusterException(
                $"The topic {topic} has no partition {missing}; its last is {partitionCount - 1}.");
        }
        await admin.Do(cluster => Send(cluster, topic, encoded), mayCreateTopics: true).ConfigureAwait(false);
    }

    private static async EngineTask Send(ClusterClient cluster, string topic, List<ProducerRecord> records)
    {
        var producer = new Producer(cluster, Options);
        var found = await producer.Prepare(topic, cluster.Shard.Now.PlusMs(TestAdmin.TimeoutMs));
        TestAdmin.Require(found, $"write to {topic}");
        var receipts = records.ConvertAll(record => producer.Send(record));
        foreach (var (index, receipt) in receipts.Index())
        {
            var result = await receipt;
            TestAdmin.Require(result.Error, $"store record {index + 1} in {topic}", result.Message);
        }
    }

    private static ProducerRecord Encode(
        string topic, NewRecord record, int index, PayloadEncoder? keys, PayloadEncoder? values)
    {
        var headers = record.Headers.Select(static it => KeyValuePair.Create(it.Key, BytesOf(it.Value)))
            .Concat(record.HeaderBytes)
            .Select(static it => new RecordHeader(it.Key, MemoryOf(it.Value)));
        var key = PartOf(FramedPart.Key, record.Key, record.KeyBytes, keys);
        var value = PartOf(FramedPart.Value, record.Value, record.ValueBytes, values);
        return new ProducerRecord(topic, MemoryOf(key), MemoryOf(value))
        {
            Partition = record.Partition,
            TimestampMs = record.Timestamp < DateTimeOffset.UnixEpoch
                ? throw new TestClusterException($"The timestamp of record {index + 1} is before 1970.")
                : record.Timestamp?.ToUnixTimeMilliseconds(),
            Headers = headers.ToArray(),
        };

        byte[]? PartOf(string part, string? text, byte[]? bytes, PayloadEncoder? encoder)
        {
            if (text is not null && bytes is not null)
            {
                throw new TestClusterException(
                    $"Record {index + 1} has its {part} both as text and as bytes.");
            }
            try
            {
                return text is null ? bytes : encoder is null ? BytesOf(text) : Encode(encoder, text);
            }
            catch (SchemaCodecException error)
            {
                throw new TestClusterException(
                    $"The {part} of record {index + 1} does not fit {topic}-{part}: {error.Message}", error);
            }
        }
    }

    /// <summary>A schema of strings, as keys often have, also takes its text without JSON's quotes.</summary>
    private static byte[] Encode(PayloadEncoder encoder, string text)
    {
        var quoted = $"\"{JsonEncodedText.Encode(text)}\"";
        return TryEncode(encoder, text) ?? TryEncode(encoder, quoted) ?? encoder.Encode(text);
    }

    private static byte[]? TryEncode(PayloadEncoder encoder, string json)
    {
        try
        {
            return encoder.Encode(json);
        }
        catch (SchemaCodecException)
        {
            return null;
        }
    }

    private static byte[]? BytesOf(string? text) => text is null ? null : Encoding.UTF8.GetBytes(text);

    /// <summary>The implicit conversion would turn null into no bytes.</summary>
    private static ReadOnlyMemory<byte>? MemoryOf(byte[]? bytes) =>
        bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;

    private async Task<(PayloadEncoder? Keys, PayloadEncoder? Values)> EncodersOf(string topic)
    {
        var schemas = new ClusterSchemas(brokers);
        try
        {
            var keys = await schemas.EncoderOf($"{topic}-key").ConfigureAwait(false);
            var values = await schemas.EncoderOf($"{topic}-value").ConfigureAwait(false);
            return keys is null && values is null
                ? throw new TestClusterException(
                    $"The subject {topic}-value has no schema. Register it first.")
                : (keys, values);
        }
        catch (SchemaCodecException error)
        {
            throw new TestClusterException($"The schema of {topic} cannot be used: {error.Message}", error);
        }
    }
}
