using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using RecordHeader = Testbed.Wire.Records.RecordHeader;
using Testbed.Client;
using EngineAcks = Testbed.Client.Acks;

namespace Testbed.Testing.Simulation;

/// <summary>The producer interface of Confluent.Kafka, on the simulated network.</summary>
internal sealed class SimulatedProducer<TKey, TValue>(
    ProducerSession session, PartFormat<TKey> keys, PartFormat<TValue> values) : IProducer<TKey, TValue>
{
    private readonly ProducerTransactions _transactions = new(session);

    public Handle Handle => ClientLink.Handle;

    public string Name => session.Link.Name;

    public Task<DeliveryResult<TKey, TValue>> ProduceAsync(
        string topic, Message<TKey, TValue> message, CancellationToken cancellationToken = default) =>
        ProduceAsync(new TopicPartition(topic, Confluent.Kafka.Partition.Any), message, cancellationToken);

    public async Task<DeliveryResult<TKey, TValue>> ProduceAsync(
        TopicPartition topicPartition,
        Message<TKey, TValue> message,
        CancellationToken cancellationToken = default)
    {
        if (!session.Settings.HasReports)
        {
            await Send(topicPartition, message, report: null, mayWait: true);
            return new() { TopicPartitionOffset = new(topicPartition, Offset.Unset), Message = message };
        }
        var done = new TaskCompletionSource<DeliveryReport<TKey, TValue>>();
        await Send(topicPartition, message, done.SetResult, mayWait: true);
        var delivered = await done.Task.WaitAsync(cancellationToken);
        var result = new DeliveryResult<TKey, TValue>
        {
            TopicPartitionOffset = delivered.TopicPartitionOffset,
            Status = delivered.Status,
            Message = delivered.Message,
        };
        return delivered.Error.IsError
            ? throw new ProduceException<TKey, TValue>(delivered.Error, result)
            : result;
    }

    public void Produce(
        string topic,
        Message<TKey, TValue> message,
        Action<DeliveryReport<TKey, TValue>>? deliveryHandler = null) =>
        Produce(new TopicPartition(topic, Confluent.Kafka.Partition.Any), message, deliveryHandler);

    public void Produce(
        TopicPartition topicPartition,
        Message<TKey, TValue> message,
        Action<DeliveryReport<TKey, TValue>>? deliveryHandler = null) =>
        Send(topicPartition, message, deliveryHandler, mayWait: false).GetAwaiter().GetResult();

    /// <summary>Only lets time pass, because delivery handlers run without a Poll.</summary>
    public int Poll(TimeSpan timeout)
    {
        session.Link.Enter();
        var before = session.QueueLength;
        session.Link.Process.WaitUntil(() => session.QueueLength < before, Math.Max(Timeouts.Ms(timeout), 1));
        return Math.Max(before - session.QueueLength, 0);
    }

    public int Flush(TimeSpan timeout)
    {
        session.Link.Enter();
        session.Flush(Timeouts.Ms(timeout), CancellationToken.None);
        return session.QueueLength;
    }

    public void Flush(CancellationToken cancellationToken = default)
    {
        session.Link.Enter();
        session.Flush(Timeouts.ForeverMs, cancellationToken);
        if (session.QueueLength > 0)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    public void InitTransactions(TimeSpan timeout) => _transactions.Init(Timeouts.Ms(timeout));

    public void BeginTransaction() => _transactions.Begin();

    public void CommitTransaction(TimeSpan timeout) =>
        _transactions.End(isCommit: true, Timeouts.Ms(timeout));

    public void CommitTransaction() => CommitTransaction(Timeout.InfiniteTimeSpan);

    public void AbortTransaction(TimeSpan timeout) =>
        _transactions.End(isCommit: false, Timeouts.Ms(timeout));

    public void AbortTransaction() => AbortTransaction(Timeout.InfiniteTimeSpan);

    public void SendOffsetsToTransaction(
        IEnumerable<TopicPartitionOffset> offsets, IConsumerGroupMetadata groupMetadata, TimeSpan timeout) =>
        _transactions.SendOffsets(
            offsets.ToEngine(),
            (groupMetadata as GroupMembershipToken)?.Identity
                ?? throw new ArgumentException(
                    "Pass the metadata of a simulated consumer.", nameof(groupMetadata)),
            Timeouts.Ms(timeout));

    public void Dispose() => session.Dispose();

    public int AddBrokers(string brokers) => 0;

    public void SetSaslCredentials(string username, string password)
    {
    }

    private async Task Send(
        TopicPartition to,
        Message<TKey, TValue> message,
        Action<DeliveryReport<TKey, TValue>>? report,
        bool mayWait)
    {
        session.Link.Enter();
        if (report is not null && !session.Settings.HasReports)
        {
            throw new InvalidOperationException("A delivery handler needs delivery reports to be enabled.");
        }
        if (message.Timestamp is { Type: not TimestampType.CreateTime } given && given != Timestamp.Default)
        {
            throw new ArgumentException("The timestamp must be of the type CreateTime.", nameof(message));
        }
        var headers = message.Headers ?? [];
        var key = await Serialize(keys, message.Key);
        var value = await Serialize(values, message.Value);
        session.Link.Enter();
        var record = new ProducerRecord(to.Topic, Bytes(key), Bytes(value))
        {
            Partition = to.Partition.IsSpecial ? null : to.Partition.Value,
            TimestampMs = message.Timestamp.UnixTimestampMs is not 0 and var ms
                ? ms
                : session.Link.Shard.WallMs,
            Headers =
                headers.Select(static one => new RecordHeader(one.Key, Bytes(one.GetValueBytes()))).ToArray(),
        };
        var copy = new Message<TKey, TValue>
        {
            Key = session.Settings.Reports("key") ? message.Key : default!,
            Value = session.Settings.Reports("value") ? message.Value : default!,
            Headers = session.Settings.Reports("headers") ? headers : null,
        };
        var call = session.Link.Host.BeginProduce(to.Topic, message, key, value);
        var outgoing = new OutgoingRecord(record, session.Link.Shard.Now, (result, error) =>
        {
            call.EndProduce(result, error);
            report?.Invoke(ReportOf(copy, record, result, error));
        });
        if (session.Send(outgoing) is { } refusal)
        {
            call.End(CallWords.Result(refusal));
            throw Refused(refusal, null);
        }

        async Task<byte[]?> Serialize<T>(PartFormat<T> format, T data)
        {
            try
            {
                return format.IsAsync && !mayWait
                    ? throw new InvalidOperationException("An IAsyncSerializer needs ProduceAsync.")
                    : await format.Serialize(data, to.Topic, headers);
            }
            catch (Exception error) when (!session.Link.Process.IsOver)
            {
                throw Refused(Errors.Of(format.Failure), error);
            }
        }

        ProduceException<TKey, TValue> Refused(Error error, Exception? cause) => new(
            error,
            new DeliveryResult<TKey, TValue>
            {
                Message = message, TopicPartitionOffset = new(to, Offset.Unset),
            },
            cause);
    }

    private static ReadOnlyMemory<byte>? Bytes(byte[]? bytes) =>
        bytes is null ? null : (ReadOnlyMemory<byte>?)bytes.ToArray();

    private DeliveryReport<TKey, TValue> ReportOf(
        Message<TKey, TValue> message, in ProducerRecord record, in ProduceResult result, Error error)
    {
        var isSure = result.IsStored && session.Settings.Sending.Acks != EngineAcks.None;
        var hasStatus = session.Settings.Reports("status");
        message.Timestamp = !session.Settings.Reports("timestamp") ? Timestamp.Default
            : result.LogAppendTimeMs >= 0 ? new Timestamp(result.LogAppendTimeMs, TimestampType.LogAppendTime)
            : new Timestamp(record.TimestampMs!.Value, TimestampType.CreateTime);
        return new DeliveryReport<TKey, TValue>
        {
            Topic = record.Topic,
            Partition = result.Partition.Partition,
            Offset = result.Offset.Value >= 0 ? result.Offset.Value : Offset.Unset,
            Error = error,
            Message = message,
            Status = isSure && hasStatus ? PersistenceStatus.Persisted
                : result.IsStored || result.MayBeStored || !hasStatus ? PersistenceStatus.PossiblyPersisted
                : PersistenceStatus.NotPersisted,
        };
    }
}
