using System;
using System.Buffers.Binary;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Compression;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Testbed.Wire.Records;

namespace Testbed.Tests.Benchmarks;

/// <summary>
/// An ordinary load on one replicated topic: 16 idempotent producers write lz4 batches of 1 to 16 KiB, and
/// two consumers read all of them. The batches are prepared, so that the nodes get most of the cores.
/// </summary>
internal sealed class ReplicatedLoad(IShard shard, ConnectionOptions options, string topic)
{
    public const int PartitionCount = 96;

    private const int ProducerCount = 16;
    private const int FirstProducerId = 1_000_000;    // above those that the cluster gives out
    private const int ReaderCount = 2;
    private const int RequestsInFlight = 2;
    private const int BatchesPerRequest = 4;
    private const int BatchKiBMax = 16;
    private const int RetryMs = 20;
    private const int KiB = 1024;
    private const int PatienceMs = MeasuredCluster.PatienceMs;

    private readonly byte[][] _batches = [.. Enumerable.Range(1, BatchKiBMax).Select(BatchOf)];
    private readonly List<BrokerConnection> _connections = [];
    private bool _isStopped;

    /// <summary>The size of all acknowledged batches.</summary>
    public long WrittenBytes { get; private set; }

    /// <summary>The size of the batches that the readers have got, divided by their number.</summary>
    public double ReadBytes { get; private set; }

    public async EngineTask Start(NetworkAddress bootstrap)
    {
        var request = new MetadataRequest { Topics = [new() { Name = topic }] };
        var metadata = (await Connect(bootstrap).Send<MetadataResponse>(request, new(PatienceMs))).Response!;
        foreach (var broker in metadata.Brokers)
        {
            var address = new NetworkAddress(broker.Host, broker.Port);
            var led = metadata.Topics[0].Partitions.FindAll(it => it.LeaderId == broker.NodeId);
            for (var producer = 0; producer < ProducerCount; producer++)
            {
                var connection = Connect(address);
                foreach (var some in led.Chunk(int.Max(1, led.Count / RequestsInFlight)))
                {
                    int[] partitions = [.. some.Select(static it => it.PartitionIndex)];
                    _ = Write(connection, FirstProducerId + producer, partitions);
                }
            }
            for (var reader = 0; reader < ReaderCount; reader++)
            {
                _ = Read(Connect(address), metadata.Topics[0].TopicId, led);
            }
        }
    }

    public void Stop()
    {
        _isStopped = true;
        _connections.ForEach(static connection => connection.Close());
    }

    /// <summary>Half of each value is random, so that lz4 leaves about this many KiB.</summary>
    private static byte[] BatchOf(int kiB)
    {
        var builder = new RecordBatchBuilder(new BufferPool(retainedBytesMax: 0, poison: false));
        builder.Begin(
            new() { Codec = CompressionCodec.Lz4, ProducerId = 0, ProducerEpoch = 0, BaseSequence = 0 });
        var (value, random) = (new byte[KiB], new Random(kiB));
        for (var i = 0; i < 2 * kiB; i++)
        {
            random.NextBytes(value.AsSpan(0, KiB / 2));
            builder.Append(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), OptionalBytes.Null, value);
        }
        return builder.Build().Memory.ToArray();
    }

    private BrokerConnection Connect(NetworkAddress address)
    {
        _connections.Add(new BrokerConnection(shard, address, options));
        return _connections[^1];
    }

    private async EngineTask Write(BrokerConnection connection, long producerId, int[] partitions)
    {
        var sequences = new int[partitions.Length];
        var buffers =
            Enumerable.Range(0, BatchesPerRequest).Select(_ => new byte[_batches[^1].Length]).ToList();
        for (var turn = (int)producerId; !_isStopped;)
        {
            var data = new ProduceRequestTopicProduceData { Name = topic };
            foreach (var buffer in buffers)
            {
                var at = ++turn % partitions.Length;
                var prepared = _batches[shard.Random("batches").Below(BatchKiBMax)];
                var batch = buffer.AsMemory(0, prepared.Length);
                prepared.CopyTo(batch);
                BinaryPrimitives.WriteInt64BigEndian(batch.Span[BatchLayout.ProducerId..], producerId);
                BinaryPrimitives.WriteInt32BigEndian(batch.Span[BatchLayout.BaseSequence..], sequences[at]);
                RecordBatchPatch.RenewCrc(batch.Span);
                sequences[at] += new RecordBatch(prepared).LastOffsetDelta + 1;
                data.PartitionData.Add(new() { Index = partitions[at], Records = RecordData.Copied(batch) });
            }
            var request = new ProduceRequest { Acks = -1, TimeoutMs = PatienceMs, TopicData = [data] };
            while (!_isStopped && !await TryStore(connection, request))
            {
                await shard.Delay(RetryMs);
            }
            WrittenBytes += data.PartitionData.Sum(static it => it.Records.SizeBytes);
        }
    }

    /// <summary>Returns false if the leader has not opened one of the new partitions yet.</summary>
    private async EngineTask<bool> TryStore(BrokerConnection connection, ProduceRequest request)
    {
        var sent = await connection.Send<ProduceResponse>(request, new(PatienceMs, 9, 9));
        return _isStopped
            || sent.Response!.Responses[0].PartitionResponses.TrueForAll(static it => IsOk(it.ErrorCode));
    }

    private static bool IsOk(ErrorCode error) => error switch
    {
        ErrorCode.None => true,
        ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId =>
            false,
        _ => throw new InvalidOperationException($"a node has responded with {error}"),
    };

    private async EngineTask Read(BrokerConnection connection, Uuid id, List<MetadataResponsePartition> led)
    {
        var (session, next) = (new ClientFetchSession(), new long[PartitionCount]);
        while (!_isStopped)
        {
            var request = new FetchRequest { MaxWaitMs = 500, MinBytes = 1, MaxBytes = 50 * KiB * KiB };
            session.Fill(request, led.ConvertAll(it => SpecOf(id, it.PartitionIndex, next)));
            var sent =
                await connection.Send<FetchResponse>(request, new(PatienceMs) { BorrowsBuffer = true });
            session.OnResponse(sent.Response);
            foreach (var part in sent.Response?.Responses.SelectMany(static it => it.Partitions) ?? [])
            {
                Take(IsOk(part.ErrorCode) ? part.Records.Memory.Span : [], ref next[part.PartitionIndex]);
            }
            sent.Buffer?.Release();
        }
    }

    private PartitionFetchSpec SpecOf(Uuid id, int index, long[] next) => new(
        new(topic, index), id, new(next[index]), LeaderEpoch.None, LeaderEpoch.None, Offset.None, KiB * KiB);

    private void Take(ReadOnlySpan<byte> records, ref long nextOffset)
    {
        while (BatchFrame.Of(records) is { Framing: BatchFraming.Whole } frame)
        {
            var batch = new RecordBatch(records[..(int)frame.SizeBytes]);
            nextOffset = batch.BaseOffset + batch.LastOffsetDelta + 1;
            ReadBytes += (double)frame.SizeBytes / ReaderCount;
            records = records[(int)frame.SizeBytes..];
        }
    }
}
