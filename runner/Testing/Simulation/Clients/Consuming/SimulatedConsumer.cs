using System;
using System.Threading;
using Confluent.Kafka;
using Testbed.Testing.Simulation.Threads;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The consumer interface of Confluent.Kafka, on the simulated network.</summary>
/// <remarks>
/// A consumer joins its group, fetches and commits in the background. Its handlers run inside Consume and
/// Close. The real consumer has these surprises too:
/// <list type="bullet">
/// <item>StoreOffset or Seek after a rebalance took the partition: Local_State.</item>
/// <item>Seek just after Assign without an offset: Local_State; pass the offset to Assign.</item>
/// <item>Assign or Unassign inside a rebalance handler: Consume throws, and the consumer drops all
/// partitions.</item>
/// <item>A revoked handler returns partitions: they are ignored; with a cooperative assignor Consume
/// throws.</item>
/// <item>A consumer's handler throws: Consume throws, and loses the record that it was about to
/// return.</item>
/// <item>Close while an eager rebalance waits for Consume: the last automatic commit fails.</item>
/// <item>Commit after Unsubscribe has left the group: UnknownMemberId.</item>
/// </list>
/// </remarks>
internal sealed class SimulatedConsumer<TKey, TValue>(
    ConsumerSession session, PartReader<TKey> keys, PartReader<TValue> values)
    : UntypedConsumer(session), IConsumer<TKey, TValue>
{
    public ConsumeResult<TKey, TValue>? Consume(int millisecondsTimeout) =>
        Consume(TimeSpan.FromMilliseconds(millisecondsTimeout));

    public ConsumeResult<TKey, TValue>? Consume(TimeSpan timeout)
    {
        var timeoutMs = Timeouts.OfCall(timeout);
        return Entered.Poll(timeoutMs, CancellationToken.None) is { } item ? Convert(item) : null;
    }

    public ConsumeResult<TKey, TValue> Consume(CancellationToken cancellationToken = default)
    {
        while (true)
        {
            Link.Process.Enter();
            cancellationToken.ThrowIfCancellationRequested();
            if (Entered.Poll(timeoutMs: null, cancellationToken) is { } item)
            {
                return Convert(item);
            }
        }
    }

    public void StoreOffset(ConsumeResult<TKey, TValue> result) => StoreOffset(After(result));

    public void Commit(ConsumeResult<TKey, TValue> result) => Commit([After(result)]);

    protected override void ReleaseFormats()
    {
        keys.Release();
        values.Release();
    }

    private static TopicPartitionOffset After(ConsumeResult<TKey, TValue> result) => result.Message is null
        ? throw new InvalidOperationException("The result has no record. Check IsPartitionEOF first.")
        : new(result.TopicPartition, result.Offset + 1, result.LeaderEpoch);

    private ConsumeResult<TKey, TValue> Convert(FetchedItem item)
    {
        var returns = Entered.Settings.Returns;
        var raw = new ConsumeResult<byte[], byte[]>
        {
            Topic = item.Held.Id.Topic,
            Partition = item.Held.Id.Partition,
            Offset = (item.Record?.Offset ?? item.Next.Offset).Value is >= 0 and var offset
                ? offset
                : Offset.Unset,
            LeaderEpoch = item.Next.Epoch.Value,
            Message = new() { Headers = returns("headers") ? [] : null },
        };
        var result = new ConsumeResult<TKey, TValue> { TopicPartitionOffset = raw.TopicPartitionOffset };
        result.Topic = returns("topic") ? raw.Topic : null;
        if (item.Record is not { } record)
        {
            result.IsPartitionEOF = item.Error!.Code == ErrorCode.Local_PartitionEOF;
            return result.IsPartitionEOF
                ? result
                : throw Errors.OfConsume(item.Error, result.TopicPartitionOffset);
        }
        var type = record.TimestampType == Wire.Records.TimestampType.LogAppendTime
            ? TimestampType.LogAppendTime
            : TimestampType.CreateTime;
        (raw.Message.Key, raw.Message.Value) = (record.Key?.ToArray()!, record.Value?.ToArray()!);
        raw.Message.Timestamp = returns("timestamp")
            ? new Timestamp(record.TimestampMs, type)
            : Timestamp.Default;
        foreach (var header in record.Headers)
        {
            raw.Message.Headers?.Add(header.Key, header.Value?.ToArray());
        }
        result.Message = Entered.Calls.Read(raw, () => new Message<TKey, TValue>
        {
            Key = keys.Read(raw),
            Value = values.Read(raw),
            Timestamp = raw.Message.Timestamp,
            Headers = raw.Message.Headers,
        });
        return result;
    }
}
