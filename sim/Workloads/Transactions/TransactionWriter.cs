using System;
using System.Collections.Generic;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Runs the transactions of one client incarnation and records their results. It replaces the producer after
/// a fatal error, as an application that restarts would.
/// </summary>
internal sealed class TransactionWriter(ClientContext client, TransactionalPlan plan) : IProduceListener
{
    private const long CallMs = 10_000;
    private const long RestartMsMax = 2_000;
    private const int ValueBytesMax = 200;

    // Key n is the int32 n. Keys 0 and 1 then equal the keys of abort and commit markers.
    private const int KeyCount = 12;

    private readonly long _number = client.Expected.ProducersStarted++;
    private readonly Prng _random = client.Shard.Random("transactions");
    private readonly List<(ClientTransaction Owner, TransactionalRecord Record)> _sent = [];    // by token
    private TransactionalProducer? _producer;
    private ClientTransaction _transaction = null!;

    /// <summary>Begins a transaction, with a new producer if necessary.</summary>
    public async EngineTask<ClientTransaction> Begin()
    {
        while (true)
        {
            var producer = _producer ??= NewProducer();
            var isNew = producer.State == TransactionalState.New;
            var result = isNew ? await producer.Init(CallMs) : await producer.Begin(CallMs);
            if (result.IsOk && !isNew)
            {
                return _transaction = client.Expected.Transactions.Begin(client, producer);
            }
            await ReplaceIfStopped(result);
        }
    }

    /// <summary>Sends a new record to a random partition of the topic, and returns its identity.</summary>
    public RecordIdentity Send(ExpectedTopic topic)
    {
        var (index, key) = (_random.Below(topic.Plan.Partitions), _random.Below(KeyCount));
        var partition = topic.Partition(index);
        var record = WorkloadRecord.Make(
            partition, _number, _sent.Count, ValueBytesMax, _random, client.Shard.WallMs) with
        {
            Key = new byte[] { 0, 0, 0, (byte)key },
        };
        var identity = WorkloadRecord.IdentityOf(record);
        client.Check(topic.Partitions[index].OnSent(identity));
        if (!topic.Plan.IsCompacted)
        {
            _transaction.Operation.OnSent(topic.Histories[index], identity);
        }
        _sent.Add((_transaction, new(partition, identity, key, record.TimestampMs!.Value, Offset.None)));
        _producer!.Send(record, this, _sent.Count - 1);
        return identity;
    }

    /// <summary>Adds offsets. After a failure, the producer itself refuses to commit.</summary>
    public async EngineTask SendOffsets(GroupConsumer consumer)
    {
        var result = await _producer!.SendOffsets(consumer.Positions(), consumer.GroupMetadata, CallMs);
        if (result.Error is ErrorCode.IllegalGeneration or ErrorCode.UnknownMemberId)
        {
            client.Shard.Trace.Mark("client.transactional-offsets-refused");
        }
    }

    /// <summary>Pauses between two steps, sometimes for longer than the transaction may last.</summary>
    public async EngineTask Pause(bool mayStall)
    {
        var stalls = mayStall && Happens(plan.StallsOneIn);
        var stallMs = stalls ? _random.Between(plan.TimeoutMs * 3 / 4, plan.TimeoutMs * 3 / 2) : 0;
        await client.Shard.Delay(
            stallMs + _random.Between(1, client.Expected.IsWorkTime ? plan.PauseMsMax : 1));
    }

    /// <summary>Commits or aborts. Returns true if the transaction is known to be committed.</summary>
    public async EngineTask<bool> End()
    {
        var producer = _producer!;
        var commits = !Happens(plan.AbortsOneIn);
        var result = commits ? await Repeat(producer.Commit) : default;
        var outcome = commits && result.IsOk ? Outcome.Ok : Outcome.Failed;
        if (!commits || result.Status == TransactionalStatus.Abortable)
        {
            result = await Repeat(producer.Abort);
        }
        client.Expected.Transactions.End(
            client, _transaction, result.MayBeCommitted ? Outcome.Unknown : outcome);
        if (result.IsOk)
        {
            client.Shard.Trace.Mark((producer.UsesVersion2, outcome) switch
            {
                (true, Outcome.Ok) => "client.transaction-committed",
                (true, _) => "client.transaction-aborted",
                (false, Outcome.Ok) => "client.old-transaction-committed",
                _ => "client.old-transaction-aborted",
            });
        }
        if (result.IsOk && producer.Identity.Id != _transaction.Producer.Id)
        {
            client.Shard.Trace.Mark("client.epochs-exhausted");
        }
        await ReplaceIfStopped(result);
        return outcome == Outcome.Ok;
    }

    public void OnProduced(long token, in ProduceResult result)
    {
        var (transaction, record) = _sent[(int)token];
        if (!result.IsStored || client.Expected.IsDamaged)
        {
            return;
        }
        var (topic, index) = (client.Expected.Topic(record.Partition.Topic), record.Partition.Partition);
        client.Expected.CountAcknowledged();
        client.Expected.Inside?.OnAcknowledged(
            client.LeaderOf(record.Partition), record.Partition, result.Offset);
        client.Check(topic.Partitions[index].OnAcknowledged(result.Offset.Value, record.Identity));
        transaction.Stored.Add(record with { Offset = result.Offset });
        if (!topic.Plan.IsCompacted)
        {
            transaction.Operation.OnStored(record.Identity, result.Offset.Value);
            topic.Times[index].Add(result.Offset.Value, record.TimestampMs);
        }
    }

    private bool Happens(int oneIn) => oneIn > 0 && client.Expected.IsWorkTime && _random.Chance(1, oneIn);

    private static async EngineTask<TransactionalResult> Repeat(
        Func<long, EngineTask<TransactionalResult>> call)
    {
        var result = await call(CallMs);
        while (result.Status == TransactionalStatus.TimedOut)
        {
            result = await call(CallMs);
        }
        return result;
    }

    private async EngineTask ReplaceIfStopped(TransactionalResult result)
    {
        if (result.Status is TransactionalStatus.Ok or TransactionalStatus.TimedOut)
        {
            return;
        }

        // An expired transactional id has no producer id.
        var isExpected = result.Status == TransactionalStatus.Fenced
            || result is { Status: TransactionalStatus.Fatal, Error: ErrorCode.InvalidProducerIdMapping };
        if (!isExpected && !client.Expected.IsDamaged)
        {
            var words = $"a transactional producer was rejected: {result.Status} with {result.Error}";
            client.Check(new BrokenPromise("refused", words));
        }
        client.Shard.Trace.Mark("client.transactional-producer-replaced");
        _producer!.Close();
        _producer = null;
        await client.Shard.Delay(_random.Between(1, RestartMsMax));
    }

    private TransactionalProducer NewProducer() => new(
        client.Cluster,
        new TransactionalOptions
        {
            TransactionalId = plan.TransactionalId,
            TransactionTimeoutMs = plan.TimeoutMs,
            ForcesOldProtocol = plan.UsesOldProtocol,
            VersionMaxAgeMs = 500,
        },
        new ProducerOptions { RequestTimeoutMs = plan.RequestTimeoutMs, DeliveryTimeoutMs = CallMs });
}
