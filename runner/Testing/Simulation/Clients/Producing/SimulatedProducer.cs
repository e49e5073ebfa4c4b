using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;
using EngineAcks = Testbed.Client.Acks;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>The producer interface of Confluent.Kafka, on the simulated network.</summary>
/// <remarks>
/// A producer's handlers run one after another in the background, or inside Poll and Flush with
/// EnableBackgroundPoll = false. If ProduceAsync fails, the exception says NotPersisted, even if the record
/// may be stored. The real producer does that too.
/// </remarks>
internal sealed class SimulatedProducer<TKey, TValue>(
    ProducerSession session, SimulatedClient? owner, PartWriter<TKey> keys, PartWriter<TValue> values)
    : SimulatedClient(session.Link, owner), IProducer<TKey, TValue>
{
    private readonly bool _isDependent = owner is not null;

    public override ProducerSession Producing => session;

    public Task<DeliveryResult<TKey, TValue>> ProduceAsync(
        string topic, Message<TKey, TValue> message, CancellationToken cancellationToken = default) =>
        ProduceAsync(new TopicPartition(topic, Partition.Any), message, cancellationToken);

    public Task<DeliveryResult<TKey, TValue>> ProduceAsync(
        TopicPartition topicPartition,
        Message<TKey, TValue> message,
        CancellationToken cancellationToken = default) =>
        SendAwaited(topicPartition, message, cancellationToken).Unwrap();

    public void Produce(
        string topic,
        Message<TKey, TValue> message,
        Action<DeliveryReport<TKey, TValue>>? deliveryHandler = null) =>
        Produce(new TopicPartition(topic, Partition.Any), message, deliveryHandler);

    public void Produce(
        TopicPartition topicPartition,
        Message<TKey, TValue> message,
        Action<DeliveryReport<TKey, TValue>>? deliveryHandler = null) =>
        Send(topicPartition, message, deliveryHandler, mayWait: false).GetAwaiter().GetResult();

    public int Poll(TimeSpan timeout) =>
        timeout.TotalMilliseconds is < -1 or > int.MaxValue && session.Settings.PollsInBackground
            ? Poll(TimeSpan.Zero) is > 0 and var count
                ? count
                : throw new ArgumentOutOfRangeException(nameof(timeout))
            : session.Poll(Timeouts.OfCall(timeout), _isDependent);

    public int Flush(TimeSpan timeout) => session.Flush(Timeouts.OfCall(timeout), CancellationToken.None);

    public void Flush(CancellationToken cancellationToken = default)
    {
        // Confluent.Kafka looks at the token only after it has waited this long.
        const int FirstWaitMs = 100;
        if (session.Flush(FirstWaitMs, CancellationToken.None) > 0
            && session.Flush(Timeouts.ForeverMs, cancellationToken) > 0)
        {
            throw new OperationCanceledException(cancellationToken);
        }
    }

    public void InitTransactions(TimeSpan timeout) => session.Transactions.Init(Timeouts.OfCall(timeout));

    public void BeginTransaction() => session.Transactions.Begin();

    public void CommitTransaction(TimeSpan timeout) => session.Transactions.Commit(Link.Enter(timeout));

    public void CommitTransaction() => CommitTransaction(Timeout.InfiniteTimeSpan);

    public void AbortTransaction(TimeSpan timeout) => session.Transactions.Abort(Link.Enter(timeout));

    public void AbortTransaction() => AbortTransaction(Timeout.InfiniteTimeSpan);

    public void SendOffsetsToTransaction(
        IEnumerable<TopicPartitionOffset> offsets, IConsumerGroupMetadata groupMetadata, TimeSpan timeout)
    {
        var timeoutMs = Timeouts.OfCall(timeout);
        var group = (groupMetadata as GroupMembershipToken)?.Identity
            ?? throw new ArgumentException(
                "Pass the ConsumerGroupMetadata of a consumer.", nameof(groupMetadata));
        session.Transactions.SendOffsets(
            offsets?.ToEngine() ?? throw Errors.Invalid("The offsets must not be null."), group, timeoutMs);
    }

    protected override void ReleaseFormats()
    {
        keys.Release();
        values.Release();
    }

    private static DeliveryResult<TKey, TValue> Unsent(TopicPartition to, Message<TKey, TValue> message) =>
        new() { Message = message, TopicPartitionOffset = new(to, Offset.Unset) };

    private static ReadOnlyMemory<byte>? Bytes(byte[]? bytes) =>
        bytes is null ? null : (ReadOnlyMemory<byte>?)bytes.ToArray();

    /// <summary>
    /// Queues a record, and returns the task of its result. Another fiber completes that task, because the
    /// code after an await must not hold up later reports.
    /// </summary>
    private async Task<Task<DeliveryResult<TKey, TValue>>> SendAwaited(
        TopicPartition to, Message<TKey, TValue> message, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<DeliveryResult<TKey, TValue>>();
        var hasReport = session.Settings.HasReports;
        await Send(
            to, message, hasReport ? report => Link.Process.Spawn(() => End(report)) : null, mayWait: true)
            .ConfigureAwait(false);
        return hasReport ? done.Task.WaitAsync(cancel) : Task.FromResult(Unsent(to, message));

        // The exception of Confluent.Kafka always says NotPersisted, even if the record may be stored.
        void End(DeliveryReport<TKey, TValue> report) => _ = report.Error.IsError
            ? done.TrySetException(new ProduceException<TKey, TValue>(report.Error, Unsent(to, message)))
            : done.TrySetResult(new()
            {
                TopicPartitionOffset = report.TopicPartitionOffset,
                Status = report.Status,
                Message = report.Message,
            });
    }

    private async Task Send(
        TopicPartition to,
        Message<TKey, TValue> message,
        Action<DeliveryReport<TKey, TValue>>? report,
        bool mayWait)
    {
        Link.Enter();
        if (report is not null && !session.Settings.HasReports)
        {
            throw new InvalidOperationException("A delivery handler needs delivery reports to be enabled.");
        }
        var headers = message.Headers ?? [];
        var key = await Serialize(keys, message.Key).ConfigureAwait(false);
        var value = await Serialize(values, message.Value).ConfigureAwait(false);
        Link.Enter();
        if (message.Timestamp is { Type: not TimestampType.CreateTime } given && given != Timestamp.Default)
        {
            throw new ArgumentException("The timestamp must be of the type CreateTime.", nameof(message));
        }
        var topic = to.Topic ?? throw new ArgumentNullException(nameof(to), "A record needs a topic.");
        var record = new ProducerRecord(topic, Bytes(key), Bytes(value))
        {
            Partition = to.Partition.IsSpecial ? null : to.Partition.Value,
            TimestampMs = message.Timestamp.UnixTimestampMs is not 0 and var ms ? ms : Link.Shard.WallMs,
            Headers = headers
                .Select(static one => new Wire.Records.RecordHeader(one.Key, Bytes(one.GetValueBytes())))
                .ToArray(),
        };
        var copy = new Message<TKey, TValue>
        {
            Key = _isDependent || session.Settings.Reports("key") ? message.Key : default!,
            Value = _isDependent || session.Settings.Reports("value") ? message.Value : default!,
            Headers = session.Settings.Reports("headers") ? [] : null,
        };
        headers.ToList().ForEach(one => copy.Headers?.Add(one.Key, one.GetValueBytes()));
        var call = Link.Host.BeginProduce(
            to.Topic, message, (key, value, headers), session.Settings.Sending.DeliveryTimeoutMs);
        if (call.IsStuck)
        {
            session.StuckTopics.Add(topic);
        }
        var outgoing = new OutgoingRecord(record, Link.Shard.Now, (result, error) =>
        {
            call.EndProduce(result, error);
            report?.Invoke(ReportOf(copy, record, result, error));
        });
        if (session.Send(outgoing) is { } refusal)
        {
            call.End(KafkaWords.Result(refusal));
            throw new ProduceException<TKey, TValue>(refusal, Unsent(to, message));
        }

        async Task<byte[]?> Serialize<T>(PartWriter<T> writer, T data)
        {
            try
            {
                return await writer.Write(data, to.Topic, headers, mayWait).ConfigureAwait(false);
            }
            catch (Exception error) when (!Link.Process.IsOver)
            {
                throw new ProduceException<TKey, TValue>(
                    Errors.Of(writer.Failure), Unsent(to, message), error);
            }
        }
    }

    private DeliveryReport<TKey, TValue> ReportOf(
        Message<TKey, TValue> message, in ProducerRecord record, in ProduceResult result, Error error)
    {
        var isSure = result.IsStored && session.Settings.Sending.Acks != EngineAcks.None;
        var isRefusedByBroker = error.IsBrokerError && result.Error != Wire.ErrorCode.None;
        var hasStatus = session.Settings.Reports("status");
        message.Timestamp = !session.Settings.Reports("timestamp") ? Timestamp.Default
            : error.IsError ? new Timestamp(-1, TimestampType.NotAvailable)
            : result.LogAppendTimeMs >= 0 ? new Timestamp(result.LogAppendTimeMs, TimestampType.LogAppendTime)
            : new Timestamp(record.TimestampMs!.Value, TimestampType.CreateTime);
        return new DeliveryReport<TKey, TValue>
        {
            Topic = record.Topic,
            Partition = result.Partition.Partition,
            Offset = result.Offset.Value >= 0 || isRefusedByBroker ? result.Offset.Value : Offset.Unset,
            Error = error,
            Message = message,
            Status = isSure && hasStatus ? PersistenceStatus.Persisted
                : result.IsStored || result.MayBeStored || !hasStatus ? PersistenceStatus.PossiblyPersisted
                : PersistenceStatus.NotPersisted,
        };
    }
}
