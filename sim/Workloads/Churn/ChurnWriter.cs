using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Writes a churner's values, tombstones and records without keys, with or without transactions.
/// </summary>
internal sealed class ChurnWriter(ClientContext client, ChurnerPlan plan) : IProduceListener
{
    private const int TimeoutMs = 3_000;
    private const int ValueBytesMax = 100;
    private const int LargeBytes = 1 << 20;
    private const int LargeCountMax = 3;
    private const long MsPerKey = 500;

    private readonly Prng _random = client.Shard.Random("records");
    private readonly ProducerOptions _options = new()
    {
        Codec = plan.Codec,
        RequestTimeoutMs = TimeoutMs / 2,
        DeliveryTimeoutMs = 2 * TimeoutMs,
        RecordBytesMax = 2 * LargeBytes,
    };

    private Producer? _plain;
    private TransactionalProducer? _transactional;
    private int _largeCount;

    public async EngineTask Send(TopicPartition partition)
    {
        if (plan.IsTransactional && !await Begin())
        {
            await Abandon();
            return;
        }
        var hasKeys = !_random.Chance(1, 30);
        for (var left = _random.Between(1, plan.RecordsMax); left > 0; left--)
        {
            if (_transactional is { } producer)
            {
                producer.Send(Record(partition, hasKeys), this, 0);
            }
            else
            {
                Plain.Send(Record(partition, hasKeys), this, 0);
            }
        }
    }

    /// <summary>Commits or aborts the transaction, if there is one.</summary>
    public async EngineTask End()
    {
        if (_transactional is { } producer
            && (_random.Chance(1, 3) || !(await producer.Commit(TimeoutMs)).IsOk))
        {
            _ = await producer.Abort(TimeoutMs);
        }
    }

    /// <summary>Closes the producer, and leaves its transaction open.</summary>
    public async EngineTask Abandon()
    {
        if (_plain is not null)
        {
            _ = await _plain.Flush(client.Shard.Now.PlusMs(TimeoutMs));
        }
        _plain?.Close();
        _transactional?.Close();
        (_plain, _transactional) = (null, null);
    }

    public void OnProduced(long token, in ProduceResult result)
    {
        if (result.IsStored)
        {
            client.Expected.CountAcknowledged();
        }
    }

    private Producer Plain =>
        _plain ??= new Producer(client.Cluster, _options with { IsIdempotent = _random.Chance(3, 4) });

    private async EngineTask<bool> Begin()
    {
        var producer = _transactional ??= new TransactionalProducer(
            client.Cluster,
            new TransactionalOptions
            {
                TransactionalId = $"churner-{plan.Id}-{_random.Below(3)}",
                TransactionTimeoutMs = TimeoutMs,
                ForcesOldProtocol = _random.Chance(1, 3),
            },
            _options);
        if (producer.State == TransactionalState.New)
        {
            _ = await producer.Init(TimeoutMs);
        }
        return producer.State == TransactionalState.Open || (await producer.Begin(TimeoutMs)).IsOk;
    }

    private ProducerRecord Record(TopicPartition partition, bool hasKey)
    {
        var key = (client.Expected.Now.MsSince(default) / MsPerKey) + _random.Below(plan.KeysMax);
        var value = _random.Chance(1, 5) ? null : new byte[NextValueBytes()];
        _random.Fill(value);
        return new(
            partition.Topic, WorkloadRecord.OrNull(hasKey ? Key(key) : null), WorkloadRecord.OrNull(value))
        {
            Partition = partition.Partition,
            TimestampMs =
                plan.SkewMs < 0 ? -1 : client.Shard.WallMs + _random.Between(-plan.SkewMs, plan.SkewMs),
        };
    }

    private int NextValueBytes()
    {
        var isLarge = plan.SendsLarge && _largeCount < LargeCountMax && _random.Chance(1, 8);
        _largeCount += isLarge ? 1 : 0;
        return (isLarge ? LargeBytes : 0) + _random.Below(ValueBytesMax);
    }

    /// <summary>
    /// Keys differ in one byte or only in their length, and some equal the keys of markers.
    /// </summary>
    private static byte[] Key(long number)
    {
        ReadOnlySpan<int> lengths = [4, 1, 8, 19];
        var key = new byte[lengths[(int)(number % lengths.Length)]];
        key[^1] = unchecked((byte)(number / lengths.Length));
        return number == 1 ? [] : key;
    }
}
