using System;
using System.Collections.Generic;
using System.IO.Hashing;
using System.Linq;
using System.Text;
using System.Threading;
using Confluent.Kafka;
using Testbed.Testing.Common;
using Testbed.Testing.Simulation.Runs;
using Testbed.Wire.Records;
using ProducerRecord = Testbed.Client.ProducerRecord;
using RawMessage = Confluent.Kafka.Message<byte[]?, byte[]?>;

namespace Testbed.Testing.Simulation.Hazards;

/// <summary>
/// Writes the inputs of a hazard's topic one by one, and extra records between them. Each write blocks its
/// fiber until all replicas have the record.
/// </summary>
internal sealed class HazardFeed(HazardScene scene)
{
    private const int TransactionMs = 600_000;

    private List<EncodedInput> _inputs = [];
    private int _writtenCount;
    private int _partitionCount;    // before the hazard
    private IProducer<byte[]?, byte[]?>? _plain;
    private IProducer<byte[]?, byte[]?>? _transactional;
    private bool _isInTransaction;

    /// <summary>The number of records in the current call of Produce.</summary>
    public int Count => _inputs.Count;

    public bool HasNext => _writtenCount < _inputs.Count;

    public RawMessage Next => _inputs[_writtenCount].Message;

    /// <summary>The place that the next record will get in the partition of the next input.</summary>
    public string NextPlace
    {
        get
        {
            var partition = new Foundation.TopicPartition(scene.Topic, NextPartition);
            return ToldRecord.PlaceOf(partition, scene.Run.Cluster.Leader(partition)?.End.Value ?? 0);
        }
    }

    /// <summary>The partition of all further inputs; null to choose it by the key.</summary>
    public int? FixedPartition { get; set; }

    /// <summary>Keys go where the default partitioner of librdkafka puts them.</summary>
    private int NextPartition => FixedPartition ?? (Next.Key is [_, ..] key
        ? (int)(Crc32.HashToUInt32(key) % _partitionCount)
        : _writtenCount % _partitionCount);

    public void Begin(List<EncodedInput> inputs)
    {
        (_inputs, _writtenCount) = (inputs, 0);
        if (_partitionCount == 0)
        {
            _partitionCount = scene.Run.Cluster.PartitionCount(scene.Topic);
        }
    }

    /// <summary>Writes the inputs before the middle one, which is then <see cref="Next"/>.</summary>
    public void WriteFirstHalf()
    {
        while (_writtenCount < _inputs.Count / 2)
        {
            WriteNext();
        }
    }

    public void WriteRest()
    {
        while (HasNext)
        {
            WriteNext();
        }
    }

    public void WriteRestBackInTime()
    {
        for (var ms = scene.Machine.Host.Process.Shard.WallMs; HasNext; ms -= HazardScripts.TimestampStepMs)
        {
            WriteNext(Make((input, _) => input with { TimestampMs = ms }));
        }
    }

    public void WriteRestInTransactions()
    {
        while (HasNext)
        {
            BeginTransaction();
            WriteNext();
            EndTransaction(commits: true);
        }
    }

    /// <summary>Returns null if no input is left, or if the next one has no such form.</summary>
    public RawMessage? Make(RecordMaker make) =>
        HasNext && make(RecordOf(Next), _inputs.ConvertAll(it => RecordOf(it.Message))) is { } made
            ? MessageOf(made)
            : null;

    /// <summary>Writes the next input, or this variant in its place.</summary>
    public void WriteNext(RawMessage? variant = null)
    {
        var place = Send(variant ?? Next, NextPartition);
        _inputs[_writtenCount++].Fed.Place = place;
        scene.Run.Journal.UnstoredCount--;
        scene.Run.Journal.Inputs.Add(place);
    }

    /// <summary>Writes a record that is no input, by default to the partition of the next input.</summary>
    public void WriteExtra(RawMessage message, int? partition = null) =>
        scene.ExtraPlaces.Add(Send(message, partition ?? NextPartition));

    /// <summary>The writes until <see cref="EndTransaction"/> belong to the transaction.</summary>
    public void BeginTransaction()
    {
        if (_transactional is null)
        {
            _transactional = NewProducer(new()
            {
                TransactionalId = $"inputs-of-{scene.Topic}", TransactionTimeoutMs = TransactionMs,
            });
            _transactional.InitTransactions(Timeout.InfiniteTimeSpan);
        }
        _transactional.BeginTransaction();
        _isInTransaction = true;
    }

    public void EndTransaction(bool commits)
    {
        Action end = commits ? _transactional!.CommitTransaction : _transactional!.AbortTransaction;
        end();
        _isInTransaction = false;
    }

    /// <summary>Call after a change of the topic, because a producer keeps its metadata.</summary>
    public void CloseProducer()
    {
        _plain?.Dispose();
        _transactional?.Dispose();
        (_plain, _transactional, _isInTransaction) = (null, null, false);
    }

    private static ReadOnlyMemory<byte>? MemoryOf(byte[]? bytes) =>
        bytes is null ? default(ReadOnlyMemory<byte>?) : bytes;

    private static RawMessage MessageOf(ProducerRecord record) => new()
    {
        Key = record.Key?.ToArray(),
        Value = record.Value?.ToArray(),
        Headers =
        [
            .. record.Headers.ToArray().Select(
                static it => new Header(Encoding.UTF8.GetString(it.Key.Span), it.Value?.ToArray())),
        ],
        Timestamp = record.TimestampMs is { } ms
            ? new(ms, Confluent.Kafka.TimestampType.CreateTime)
            : Timestamp.Default,
    };

    private ProducerRecord RecordOf(RawMessage message) =>
        new(scene.Topic, MemoryOf(message.Key), MemoryOf(message.Value))
        {
            Headers = (message.Headers ?? [])
                .Select(static it => new RecordHeader(it.Key, MemoryOf(it.GetValueBytes())))
                .ToArray(),
            TimestampMs = message.Timestamp == Timestamp.Default ? null : message.Timestamp.UnixTimestampMs,
        };

    private string Send(RawMessage message, int partition)
    {
        var producer = _isInTransaction
            ? _transactional!
            : _plain ??= NewProducer(new() { EnableIdempotence = true });
        var stored = producer.ProduceAsync(new TopicPartition(scene.Topic, partition), message)
            .GetAwaiter().GetResult();
        return ToldRecord.PlaceOf(new(scene.Topic, partition), stored.Offset);
    }

    private IProducer<byte[]?, byte[]?> NewProducer(ProducerConfig config)
    {
        config.LingerMs = 0;
        return new ServiceHost(scene.Machine.Host).Producer<byte[]?, byte[]?>(config);
    }
}
