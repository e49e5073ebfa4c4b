using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Sim.Faults;
using EngineError = Testbed.Wire.ErrorCode;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation;

/// <summary>The consumer interface of Confluent.Kafka, on the simulated network.</summary>
internal sealed class SimulatedConsumer<TKey, TValue>(
    ConsumerSession session, IDeserializer<TKey> keys, IDeserializer<TValue> values) : IConsumer<TKey, TValue>
{
    public Handle Handle => ClientLink.Handle;

    public string Name => session.Link.Name;

    public string MemberId => Held.Group.MemberId;

    public List<TopicPartition> Assignment =>
        [.. Held.All.Where(static held => !held.IsDeclined).Select(static held => held.Id.ToConfluent())];

    public List<string> Subscription => [.. Entered.Subscription];

    public IConsumerGroupMetadata ConsumerGroupMetadata => new GroupMembershipToken(Held.Group.GroupMetadata);

    private ConsumerSession Entered
    {
        get
        {
            session.Link.Enter();
            return session;
        }
    }

    private ConsumerAssignment Held => Entered.Assignment;

    private ServiceProcess Process => Entered.Link.Process;

    public ConsumeResult<TKey, TValue> Consume(int millisecondsTimeout) =>
        Consume(TimeSpan.FromMilliseconds(millisecondsTimeout));

    public ConsumeResult<TKey, TValue> Consume(TimeSpan timeout) =>
        Entered.Poll(Timeouts.Ms(timeout), CancellationToken.None) is { } poll ? Convert(poll) : null!;

    public ConsumeResult<TKey, TValue> Consume(CancellationToken cancellationToken = default) =>
        Entered.Poll(Timeouts.ForeverMs, cancellationToken) is { } poll
            ? Convert(poll)
            : throw new OperationCanceledException(cancellationToken);

    public void Subscribe(string topic) => Subscribe([topic]);

    public void Subscribe(IEnumerable<string> topics)
    {
        var names = topics.ToList();
        if (names.Count == 0 || names.Exists(string.IsNullOrEmpty) || names.Distinct().Count() < names.Count)
        {
            throw Errors.Exception(ErrorCode.Local_InvalidArg, "Name one or more different topics.");
        }
        Entered.Subscribe([.. names.Order(StringComparer.Ordinal)]);
    }

    public void Unsubscribe()
    {
        if (Entered.Subscription.Count > 0)
        {
            session.Leave();
        }
    }

    public void Assign(TopicPartition partition) => Assign([partition]);

    public void Assign(TopicPartitionOffset partition) => Assign([partition]);

    public void Assign(IEnumerable<TopicPartition> partitions) => Assign(partitions.Select(AtCommitted));

    public void Assign(IEnumerable<TopicPartitionOffset> partitions) => Entered.Assign([.. partitions]);

    public void IncrementalAssign(IEnumerable<TopicPartition> partitions) =>
        IncrementalAssign(partitions.Select(AtCommitted));

    public void IncrementalAssign(IEnumerable<TopicPartitionOffset> partitions)
    {
        var added = partitions.ToList();
        if (added.Exists(one => Held.Find(one.TopicPartition.ToEngine()) is not null))
        {
            throw Errors.Exception(ErrorCode.Local_Conflict, "A partition is already assigned.");
        }
        Entered.Assign(added, Held.All);
    }

    public void IncrementalUnassign(IEnumerable<TopicPartition> partitions)
    {
        var removed = partitions.Select(one => Held.Find(one.ToEngine())
            ?? throw Errors.Exception(ErrorCode.Local_InvalidArg, $"{one} is not assigned.")).ToList();
        Entered.Assign([], Held.All.Except(removed));
    }

    public void Unassign() => Entered.Assign([]);

    public void StoreOffset(ConsumeResult<TKey, TValue> result) => StoreOffset(After(result));

    public void StoreOffset(TopicPartitionOffset offset) => Entered.Link.Host.RunWithOffsets(
        ServiceCallKind.StoreOffset, new[] { offset }.ToEngine(), () => Store(offset));

    private void Store(TopicPartitionOffset offset)
    {
        if (Entered.Settings.AutoStores)
        {
            throw Errors.Exception(
                ErrorCode.Local_InvalidArg, "StoreOffset needs enable.auto.offset.store=false.");
        }
        var held = Held.Find(offset.TopicPartition.ToEngine())
            ?? throw Errors.Exception(
                ErrorCode.Local_UnknownPartition, $"{offset.TopicPartition} is not assigned.");
        var before = held.Stored;
        held.Stored = offset.Offset.IsSpecial ? null : new[] { offset }.ToEngine()[held.Id];
        if (held.Stored != before)
        {
            session.Link.Host.Run.OnActivity();
        }
    }

    public List<TopicPartitionOffset> Commit()
    {
        var offsets = StoredOffsets.Advanced(Held.All);
        if (session.IsLost)
        {
            throw Errors.Exception(ErrorCode.Local_AssignmentLost);
        }
        Commit(offsets);
        return [.. Held.All.Select(held => held.Id.ToConfluent(offsets))];
    }

    public void Commit(IEnumerable<TopicPartitionOffset> offsets)
    {
        if (offsets.ToList() is [_, ..] all)
        {
            Commit(all.ToEngine());
        }
    }

    public void Commit(ConsumeResult<TKey, TValue> result) => Commit(
        result.Message is null
            ? throw new InvalidOperationException(
                "Attempt was made to commit offset corresponding to an empty consume result")
            : [After(result)]);

    public void Seek(TopicPartitionOffset tpo)
    {
        var held = Held.Find(tpo.TopicPartition.ToEngine())
            ?? throw Errors.Exception(
                ErrorCode.Local_UnknownPartition, $"{tpo.TopicPartition} is not assigned.");
        if (held.IsStopped)
        {
            throw Errors.Exception(ErrorCode.Local_State, "The offset was invalid; call Assign again.");
        }
        held.Position = null;
        _ = session.Offsets.LearnCommitted(held);
        Held.Seek(held, tpo.Offset);
    }

    public void Pause(IEnumerable<TopicPartition> partitions) => Pause(partitions, isPaused: true);

    public void Resume(IEnumerable<TopicPartition> partitions) => Pause(partitions, isPaused: false);

    public List<TopicPartitionOffset> Committed(TimeSpan timeout) => Committed(Assignment, timeout);

    public List<TopicPartitionOffset> Committed(IEnumerable<TopicPartition> partitions, TimeSpan timeout)
    {
        var asked = partitions.Select(static one => one.ToEngine()).ToList();
        if (asked.Count == 0)
        {
            return [];
        }
        var found = Process.Call(() => session.Assignment.Group.Committed(asked, Timeouts.Ms(timeout)));
        found.Error.ThrowIfFailed();
        return asked.ConvertAll(
            one => one.ToConfluent(found.Offsets));
    }

    public Offset Position(TopicPartition partition) =>
        Held.Find(partition.ToEngine())?.Position?.Offset.Value ?? Offset.Unset;

    public List<TopicPartitionOffset> OffsetsForTimes(
        IEnumerable<TopicPartitionTimestamp> timestampsToSearch, TimeSpan timeout) =>
    [
        .. timestampsToSearch.Select(one => new TopicPartitionOffset(
            one.TopicPartition, FindOffset(one.TopicPartition, one.Timestamp.UnixTimestampMs, timeout))),
    ];

    /// <summary>Knows only the high offset, from the last fetch.</summary>
    public WatermarkOffsets GetWatermarkOffsets(TopicPartition topicPartition) =>
        new(Offset.Unset, Held.Find(topicPartition.ToEngine())?.End?.Value ?? Offset.Unset);

    public WatermarkOffsets QueryWatermarkOffsets(TopicPartition topicPartition, TimeSpan timeout) => new(
        FindOffset(topicPartition, OffsetFinder.Earliest, timeout),
        FindOffset(topicPartition, OffsetFinder.Latest, timeout));

    public void Close()
    {
        if (!session.Link.Process.IsOver)
        {
            Entered.Leave();
            session.Dispose();
            session.ThrowFailure();
        }
    }

    /// <summary>Neither commits nor leaves the group, as in Confluent.Kafka.</summary>
    public void Dispose() => session.Dispose();

    public int AddBrokers(string brokers) => 0;

    public void SetSaslCredentials(string username, string password)
    {
    }

    private static TopicPartitionOffset AtCommitted(TopicPartition partition) => new(partition, Offset.Unset);

    private static TopicPartitionOffset After(ConsumeResult<TKey, TValue> result) =>
        new(result.TopicPartition, result.Offset + 1, result.LeaderEpoch);

    private void Commit(SortedDictionary<EnginePartition, OffsetAndMetadata> offsets)
    {
        if (offsets.Count == 0)
        {
            throw Errors.Exception(ErrorCode.Local_NoOffset);
        }
        Entered.Link.Host.RunWithOffsets(ServiceCallKind.Commit, offsets, () => SendCommit(offsets));
    }

    private void SendCommit(SortedDictionary<EnginePartition, OffsetAndMetadata> offsets)
    {
        var result = Process.Call(() => session.Offsets.Commit(offsets));
        if (result.Error.IsError)
        {
            throw result.Offsets.All(static one => one.Error.IsError)
                ? new KafkaException(result.Error)
                : new TopicPartitionOffsetException([.. result.Offsets]);
        }
    }

    private void Pause(IEnumerable<TopicPartition> partitions, bool isPaused)
    {
        var results = partitions.ToList().ConvertAll(one => new TopicPartitionError(
            one,
            Held.TryPause(one.ToEngine(), isPaused)
                ? Errors.None
                : Errors.Of(ErrorCode.Local_UnknownPartition)));
        if (results.Exists(static one => one.Error.IsError))
        {
            throw new TopicPartitionException(results);
        }
    }

    private Offset FindOffset(TopicPartition partition, long timestampMs, TimeSpan timeout)
    {
        var found = Process.Call(
            () => session.Assignment.Find(partition.ToEngine(), timestampMs, Timeouts.Ms(timeout)));
        return found.Error switch
        {
            EngineError.None => found.Offset.Value,
            EngineError.UnknownTopicOrPartition => throw Errors.Exception(ErrorCode.Local_UnknownPartition),
            var error => throw new KafkaException(error.ToConfluent()),
        };
    }

    private ConsumeResult<TKey, TValue> Convert(in ConsumerPoll poll)
    {
        var raw = RawResults.Of(poll, session.Assignment);
        if (poll.Error != EngineError.None)
        {
            throw new ConsumeException(raw, RawResults.ErrorOf(poll.Error));
        }
        var result = new ConsumeResult<TKey, TValue>
        {
            TopicPartitionOffset = raw.TopicPartitionOffset,
            IsPartitionEOF = raw.IsPartitionEOF,
        };
        if (raw.Message is { } message)
        {
            result.Message = session.Calls.Read(raw, () => new Message<TKey, TValue>
            {
                Key = RawResults.Deserialize(raw, keys, MessageComponentType.Key),
                Value = RawResults.Deserialize(raw, values, MessageComponentType.Value),
                Timestamp = session.Settings.Returns("timestamp") ? message.Timestamp : Timestamp.Default,
                Headers = session.Settings.Returns("headers") ? message.Headers : null,
            });
            result.Topic = session.Settings.Returns("topic") ? result.Topic : null;
        }
        return result;
    }
}

/// <summary>The group and membership of a simulated consumer, for SendOffsetsToTransaction.</summary>
internal sealed record GroupMembershipToken(ConsumerGroupIdentity Identity) : IConsumerGroupMetadata;
