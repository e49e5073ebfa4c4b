using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Text.RegularExpressions;
using System.Threading;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Foundation;
using EngineAdmin = Testbed.Client.Admin;
using EngineError = Testbed.Wire.ErrorCode;
using EnginePartition = Testbed.Foundation.TopicPartition;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The subscription and the polling of a simulated consumer. The client library calls the rebalance listener
/// on the shard, so this class passes each handler to the fiber that waits in Consume or Close.
/// </summary>
internal sealed class ConsumerSession : IRebalanceListener, IBusyClient
{
    private const long SliceMs = 100;       // how soon a waiting poll notices a cancellation or an event
    private const long EndSliceMs = 5;
    private const long ProcessingMsMax = 60_000;    // after this, a service counts as done with a record

    private readonly ConsumerHandlers _handlers;
    private readonly Queue<Action> _handlerCalls = new();
    private readonly Queue<Exception> _failures = new();    // thrown by the next calls of Consume
    private Instant? _polledAt;    // the end of the last poll as a member of the group
    private Instant? _returnedAt;    // when the last poll returned a record; null once the next has begun
    private List<string> _existingTopics = [];    // the subscribed topics that existed at the last poll
    private ConsumerPoll? _unreturned;
    private bool _isPolling;
    private bool _isInLostHandler;

    public ConsumerSession(ServiceHost host, RdKafkaSettings given, ConsumerHandlers handlers)
    {
        _handlers = handlers;
        Settings = new RdKafkaConsumerSettings(given);
        Link = new ClientLink(host, given, "consumer", createsTopics: false);
        Assignment = new ConsumerAssignment(Link, Settings);
        Offsets = new StoredOffsets(
            Link, Settings, Assignment, offsets => _handlerCalls.Enqueue(() => handlers.Committed(offsets)));
        Calls = new ConsumerCalls(Link, Settings.Group, () => Group.Rejoin());
        _ = Offsets.CommitPeriodically();
        _ = WatchPolls();
        host.Clients.Add(this);
    }

    public ClientLink Link { get; }

    public RdKafkaConsumerSettings Settings { get; }

    public ConsumerAssignment Assignment { get; }

    public StoredOffsets Offsets { get; }

    public ConsumerCalls Calls { get; }

    /// <summary>The subscribed topics and patterns; empty if partitions are assigned by hand.</summary>
    public List<string> Subscription { get; private set; } = [];

    /// <summary>True from the loss of the partitions until their handler has returned.</summary>
    public bool IsLost => _isInLostHandler || IsPollLate;

    private bool IsPollLate =>
        !_isPolling && _polledAt?.PlusMs(Settings.Group.PollIntervalMaxMs) < Link.Shard.Now;

    private GroupConsumer Group => Assignment.Group;

    private bool HasEvent => _handlerCalls.Count > 0 || _failures.Count > 0;

    public void Subscribe(List<string> topics)
    {
        if (Subscription.Count == 0)
        {
            Assign([]);
        }
        Subscription = topics;
        _ = FollowTopics(topics);
    }

    /// <summary>Revokes all partitions, commits if that is automatic, and leaves the group.</summary>
    public void Leave()
    {
        Link.Process.WaitUntil(() => !_isPolling);
        (Subscription, _polledAt, _unreturned) = ([], null, null);
        Serve(async () =>
        {
            await Offsets.CommitRemoved(
                Settings.Group.InstanceId is null && Group.Generation >= 0 ? [] : Assignment.All);
            await Group.Close();
            return true;
        });
        Assignment.Remove(Assignment.All.Select(static held => held.Id));
        Assignment.Group = new GroupConsumer(Link.Cluster, Settings.Group, Settings.Reading);
    }

    /// <summary>Sets the partitions by hand. Those in <paramref name="kept"/> keep their state.</summary>
    public void Assign(List<TopicPartitionOffset> added, IEnumerable<HeldPartition>? kept = null)
    {
        if (Subscription.Count > 0)
        {
            throw new NotSupportedException(
                "A simulated consumer cannot assign partitions while it is subscribed. "
                    + "Return the offsets from the handler for assigned partitions instead.");
        }
        var stays = kept?.Select(static held => held.Id).ToList() ?? [];
        var removed = Assignment.All.Where(held => !stays.Contains(held.Id)).ToList();
        _ = Offsets.CommitRemoved(removed);
        Assignment.Remove(removed.Select(static held => held.Id));
        Group.Assign(stays);
        Group.Assign([.. stays, .. added.Select(static one => one.TopicPartition.ToEngine())]);
        added.ForEach(Assignment.Add);
    }

    /// <summary>
    /// Returns one record, an error or the end of a partition, which has no records and no error. Returns
    /// null after the timeout or a cancellation.
    /// </summary>
    public ConsumerPoll? Poll(long timeoutMs, CancellationToken cancel)
    {
        Calls.OnConsume();
        Link.Process.WaitUntil(() => !_isPolling);
        if (IsPollLate)
        {
            Group.LeaveIfPollIsLate();
            Fail(ErrorCode.Local_MaxPollExceeded, "Application maximum poll interval exceeded");
        }
        var deadline = Link.Shard.Now.PlusMs(Math.Max(timeoutMs, 1));    // a busy loop lets time pass too
        (_isPolling, _returnedAt) = (true, null);
        try
        {
            while (_unreturned is null && _failures.Count == 0 && Link.Shard.Now < deadline
                && !cancel.IsCancellationRequested)
            {
                _unreturned = Serve(() => PollUntil(deadline, cancel));
            }
        }
        finally
        {
            _isPolling = false;
        }
        _polledAt = Subscription.Count > 0 && Group.Generation >= 0 && _failures.Count == 0
            ? Link.Shard.Now
            : null;
        ThrowFailure();
        (var poll, _unreturned) = (_unreturned, null);
        _returnedAt = poll is { Records.Count: > 0 } ? Link.Shard.Now : null;
        return poll;
    }

    public void ThrowFailure()
    {
        if (_failures.TryDequeue(out var failure))
        {
            ExceptionDispatchInfo.Throw(failure);
        }
    }

    public void Dispose()
    {
        if (Link.TryDispose())
        {
            Link.Host.Clients.Remove(this);
            Subscription = [];
        }
    }

    public string? Unfinished(IReadOnlyList<IBusyClient> all)
    {
        if (_returnedAt?.PlusMs(ProcessingMsMax) > Link.Shard.Now)
        {
            return "has not called Consume again since its last record";
        }
        var run = Link.Host.Run;
        var shared = all.OfType<ConsumerSession>()
            .Where(other => other.Settings.Group.GroupId == Settings.Group.GroupId)
            .SelectMany(static other => other.Assignment.All.Select(static held => held.Id));
        var wanted =
            run.Partitions.Where(partition => Subscription.Exists(one => Matches(one, partition.Topic)));
        if (wanted.Except(shared).ToList() is [var orphan, ..])
        {
            return $"is subscribed to {orphan}, which no member of its group has been assigned";
        }
        return Assignment.All
            .FirstOrDefault(
                held => !held.IsPaused && Assignment.NextOffset(held) < run.Leader(held.Id)?.LastStable)
            is { } behind
            ? $"has not read {behind.Id} from offset {Assignment.NextOffset(behind)} on"
            : null;
    }

    async EngineTask IRebalanceListener.OnAssigned(IReadOnlyList<EnginePartition> partitions)
    {
        Link.Host.Log($"assigned [{string.Join(", ", partitions)}]");
        Calls.OnAssigned(partitions);
        var names = partitions.Select(static one => one.ToConfluent()).ToList();
        List<TopicPartitionOffset>? starts = [];    // stays empty if the handler throws
        await CallHandler(() => starts = _handlers.Assigned([.. names])?.ToList());
        foreach (var name in names)
        {
            var start = starts?.Find(one => one.TopicPartition == name);
            Assignment.Add(start ?? new TopicPartitionOffset(name, Offset.Unset));
            var held = Assignment.Find(name.ToEngine())!;
            held.IsDeclined = starts is not null && start is null;
            Assignment.Pause(held, held.IsDeclined || held.IsPaused);
        }
    }

    EngineTask IRebalanceListener.OnRevoked(IReadOnlyList<EnginePartition> partitions) =>
        Revoke(partitions, false);

    EngineTask IRebalanceListener.OnLost(IReadOnlyList<EnginePartition> partitions) =>
        Revoke(partitions, true);

    private static bool Matches(string subscribed, string topic) => subscribed.StartsWith('^')
        ? Regex.IsMatch(topic, subscribed, RegexOptions.None, Regex.InfiniteMatchTimeout)
        : subscribed == topic;

    /// <summary>Leaves the group as soon as a poll is overdue, as librdkafka does.</summary>
    private async EngineTask WatchPolls()
    {
        while (!Link.Cluster.IsClosed)
        {
            var from = _isPolling || IsPollLate ? Link.Shard.Now : _polledAt ?? Link.Shard.Now;
            await Link.Shard.Delay(Settings.Group.PollIntervalMaxMs - Link.Shard.Now.MsSince(from) + 1);
            if (IsPollLate && !Link.Cluster.IsClosed)
            {
                Group.LeaveIfPollIsLate();
            }
        }
    }

    private async EngineTask Revoke(IReadOnlyList<EnginePartition> partitions, bool isLost)
    {
        Link.Host.Log($"{(isLost ? "lost" : "revoked")} [{string.Join(", ", partitions)}]");
        Calls.OnRevoked(partitions, isLost);
        var held = partitions.Select(Assignment.Find).OfType<HeldPartition>().ToList();
        var positions = held.ConvertAll(static one => one.Id.ToConfluent(one.Position));
        _isInLostHandler = isLost;
        await CallHandler(() => (isLost ? _handlers.Lost : _handlers.Revoked)(positions));
        _isInLostHandler = false;
        await Offsets.CommitRemoved(isLost ? [] : held);
        Assignment.Remove(partitions);
    }

    private async EngineTask CallHandler(Action handler)
    {
        var done = new EngineOp<bool>(Link.Shard);
        _handlerCalls.Enqueue(() =>
        {
            CallCatching(handler);
            done.Complete(true);
        });
        Link.Host.Run.OnActivity();
        Link.Process.Wake();
        await done;
    }

    /// <summary>Keeps a handler's exception for Consume to throw, because the rebalance must go on.</summary>
    private void CallCatching(Action handler)
    {
        try
        {
            handler();
        }
        catch (Exception error) when (!Link.Process.IsOver)
        {
            _failures.Enqueue(error);
        }
    }

    /// <summary>Blocks until the call has ended, and runs the handlers that become due meanwhile.</summary>
    private T Serve<T>(Func<EngineTask<T>> call)
    {
        var (isDone, result) = (false, default(T));
        _ = Link.Process.Follow(call, value => (isDone, result) = (true, value));
        while (!isDone || _handlerCalls.Count > 0)
        {
            Link.Process.WaitUntil(() => isDone || _handlerCalls.Count > 0);
            if (_handlerCalls.TryDequeue(out var handler))
            {
                CallCatching(handler);
            }
        }
        return result!;
    }

    private async EngineTask<ConsumerPoll?> PollUntil(Instant deadline, CancellationToken cancel)
    {
        while (Link.Shard.Now < deadline && !HasEvent && !cancel.IsCancellationRequested)
        {
            if (Settings.ReportsEnd && Assignment.FindUnreportedEnd() is { } ended)
            {
                var end = (ended.EndReportedAt = Assignment.NextOffset(ended)).Value;
                return new ConsumerPoll(ended.Id, EngineError.None, [], end, end);
            }
            var awaitsEnd = Settings.ReportsEnd && Assignment.All.Any(static held => held.End is null);
            var poll = await Group.Poll(
                Math.Min(awaitsEnd ? EndSliceMs : SliceMs, deadline.MsSince(Link.Shard.Now) + 1));
            if (poll.Partition is { } partition && Assignment.Find(partition) is { } held)
            {
                held.IsStopped |= poll.Error == EngineError.OffsetOutOfRange;
                if (poll.Error == EngineError.None)
                {
                    OnRead(held, poll);
                }
            }
            ReportDeletedTopics();
            if (poll.Error != EngineError.None || poll.Records.Count > 0)
            {
                return poll;
            }
        }
        return null;
    }

    /// <summary>The position also moves past transaction markers, which Consume does not return.</summary>
    private void OnRead(HeldPartition held, in ConsumerPoll poll)
    {
        Link.Host.Run.OnActivity();
        held.End = poll.ReadableEnd;
        var position = Group.Positions()[held.Id];
        held.Position =
            position with { Offset = poll.Records is [var record] ? record.Offset + 1 : poll.Next };
        held.Stored = Settings.AutoStores ? held.Position : held.Stored;
    }

    /// <summary>
    /// Subscribes, reports each missing topic once, and follows the topics that match a pattern.
    /// </summary>
    private async EngineTask FollowTopics(List<string> wanted)
    {
        var names = wanted.FindAll(static one => !one.StartsWith('^'));
        List<string> subscribed = [.. names];
        var isFirst = true;
        if (names.Count == wanted.Count)
        {
            Group.Subscribe(names, this);
        }
        while (Subscription == wanted && (isFirst || names.Count < wanted.Count))
        {
            var listed = await new EngineAdmin(Link.Cluster).ListTopics(Timeouts.ForeverMs);
            if (!listed.IsOk || Subscription != wanted)
            {
                await Link.Shard.Delay(Link.Cluster.Options.RetryBackoffMaxMs);
                continue;
            }
            var topics = listed.Value.Select(static topic => topic.Name).ToList();
            var missing = wanted.Where(
                one => isFirst && !Link.Host.Run.Partitions.Any(known => Matches(one, known.Topic)));
            foreach (var one in Link.Cluster.Options.AllowAutoTopicCreation ? [] : missing)
            {
                FailAsMissing(one);
            }
            var matching =
                topics.Where(topic => wanted.Exists(one => Matches(one, topic))).Union(names).ToList();
            if (names.Count < wanted.Count && matching.Count > 0
                && (isFirst || !matching.SequenceEqual(subscribed)))
            {
                Group.Subscribe(subscribed = matching, this);
            }
            isFirst = false;
            await Link.Shard.Delay(Link.Cluster.Options.MetadataMaxAgeMs);
        }
    }

    private void ReportDeletedTopics()
    {
        var existing = Subscription.FindAll(Link.Host.Run.HasTopic);
        foreach (var topic in _existingTopics.Intersect(Subscription).Except(existing))
        {
            FailAsMissing(topic);
        }
        _existingTopics = existing;
    }

    private void FailAsMissing(string topic) =>
        Fail(ErrorCode.UnknownTopicOrPart, $"Subscribed topic not available: {topic}");

    private void Fail(ErrorCode code, string reason) =>
        _failures.Enqueue(new ConsumeException(new ConsumeResult<byte[], byte[]>(), Errors.Of(code, reason)));
}
