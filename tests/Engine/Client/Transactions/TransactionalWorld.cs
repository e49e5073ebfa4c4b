using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Records;
using Xunit;

namespace Testbed.Tests.Engine.Client;

/// <summary>
/// An initialized transactional producer, two scripted brokers, and the topic t with two partitions.
/// </summary>
internal sealed class TransactionalWorld
{
    public const long TimeoutMs = 20_000;

    public TransactionalWorld(short level, bool forcesOldProtocol = false)
    {
        World.Cluster.AddTopic("t", 2);
        Script = new ScriptedCoordinator(World.Cluster) { Version = (level, 1) };
        Client = new ClusterClient(World.Shard, World.Options with { RequestTimeoutMs = 2_000 });
        var options = new TransactionalOptions
        {
            TransactionalId = "id",
            ForcesOldProtocol = forcesOldProtocol,
            VersionMaxAgeMs = 0,
        };
        Producer = new TransactionalProducer(
            Client, options, new ProducerOptions { RequestTimeoutMs = 2_000, DeliveryTimeoutMs = 5_000 });
        Assert.True(World.Run(() => Producer.Init(TimeoutMs)).IsOk);
    }

    public ClientWorld World { get; } = new(brokerCount: 2);

    public ScriptedCoordinator Script { get; }

    public ClusterClient Client { get; }

    public TransactionalProducer Producer { get; }

    /// <summary>The requests of the transactional protocol so far, each as its API and version.</summary>
    public string Requests => string.Join(' ', World.Cluster.Asked
        .Where(ask => ask.Request.ApiKey
            is not (ApiKey.ApiVersions or ApiKey.Metadata or ApiKey.FindCoordinator))
        .Select(ask => $"{ask.Request.ApiKey}{ask.Version}"));

    /// <summary>The batches of t-0, each as producer id, epoch and base sequence.</summary>
    public IEnumerable<string> Stored => World.Cluster.Partition("t").Batches.Select(static bytes =>
    {
        var batch = new RecordBatch(bytes);
        Assert.True(batch.Attributes.IsTransactional);
        return $"{batch.ProducerId}/{batch.ProducerEpoch}/{batch.BaseSequence}";
    });

    public static ProducerRecord Record(int partition = 0) =>
        new("t", null, new byte[] { 1 }) { Partition = partition };

    public void Begin() => Assert.True(World.Run(() => Producer.Begin(TimeoutMs)).IsOk);

    public ProduceResult Send(int partition = 0) => World.Await(() => Producer.Send(Record(partition)));

    public TransactionalResult SendOffset(
        long offset, ConsumerGroupIdentity? group = null, long timeoutMs = TimeoutMs) =>
        World.Run(() => Producer.SendOffsets(
            new() { [new TopicPartition("t", 0)] = new OffsetAndMetadata(new Offset(offset)) },
            group ?? new ConsumerGroupIdentity("g"),
            timeoutMs));

    public TransactionalResult Commit(long timeoutMs = TimeoutMs) =>
        World.Run(() => Producer.Commit(timeoutMs));

    public TransactionalResult Abort() => World.Run(() => Producer.Abort(TimeoutMs));

    /// <summary>Runs a whole transaction with one record, which must commit.</summary>
    public void Transact()
    {
        Begin();
        Assert.True(Send().IsStored);
        Assert.True(Commit().IsOk);
    }
}
