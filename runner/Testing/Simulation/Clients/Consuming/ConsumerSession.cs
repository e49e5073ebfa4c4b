using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.ExceptionServices;
using System.Text.Json.Nodes;
using System.Threading;
using Confluent.Kafka;
using Testbed.Foundation;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Holds the parts of a simulated consumer together, and serves its calls of Consume and Close.
/// </summary>
internal sealed class ConsumerSession : IBusyClient
{
    private const long ProcessingMsMax = 60_000;    // after this, a service counts as done with a record

    private Exception? _thrown;             // by a handler, for Consume or Close to throw
    private ConsumeException? _failure;     // the error that the running Consume has reached
    private Instant _polledAt;
    private Instant? _returnedAt;           // when Consume returned a record; null once the next has begun
    private int _pollCount;                 // the threads inside Consume

    public ConsumerSession(ClientLink link, RdKafkaConsumerSettings settings, ConsumerHandlers handlers)
    {
        (Link, Settings, Handlers) = (link, settings, handlers);
        link.Handlers.NeedsPolls = true;
        link.Notices.OnThrown = thrown =>
        {
            _thrown ??= thrown;
            NoteIf(Group!.IsRebalancing, "had a handler that threw in a rebalance", "stay in that rebalance");
        };
        link.Notices.AddFigures = AddFigures;
        Fetched = new FetchQueue(link, settings);
        Assignment = new ConsumerAssignment(this);
        Offsets = new StoredOffsets(this);
        Rebalances = new RebalanceSteps(this);
        Group = new GroupFollower(this);
        Calls = new ConsumerCalls(link, settings.Group, Group.Rejoin);
        _ = Offsets.CommitPeriodically();
        _ = WatchPolls();
        link.Host.Clients.Add(this);
        link.Closed += OnClosed;
    }

    public ClientLink Link { get; }

    public RdKafkaConsumerSettings Settings { get; }

    public ConsumerHandlers Handlers { get; }

    public FetchQueue Fetched { get; }

    public ConsumerAssignment Assignment { get; }

    public StoredOffsets Offsets { get; }

    public RebalanceSteps Rebalances { get; }

    public GroupFollower Group { get; }

    public ConsumerCalls Calls { get; }

    /// <summary>
    /// Runs the handlers that are due, and returns the next item. Returns null after the timeout or a
    /// cancellation. If a handler throws, the item is lost, as in Confluent.Kafka.
    /// </summary>
    /// <param name="timeoutMs">The time to wait; null to wait for the cancellation.</param>
    /// <param name="cancel">Ends the wait.</param>
    public FetchedItem? Poll(long? timeoutMs, CancellationToken cancel)
    {
        Calls.OnConsume();
        Group.OnConsume();
        (_pollCount, _returnedAt) = (_pollCount + 1, null);
        FetchedItem? item = null;
        BusyPolls.Of(Link.Process).Run(timeoutMs ?? Timeouts.ForeverMs, deadline =>
        {
            while (item is null && _failure is null && Link.WaitUntil(HasNews, deadline)
                && !cancel.IsCancellationRequested)
            {
                item = Link.Handlers.TryServeOne() ? null : Take();
                if (_thrown is not null && timeoutMs is null)
                {
                    deadline = Instant.Min(deadline, Link.Shard.Now.PlusMs(Settings.CancellationDelayMs));
                }
            }
            return item is not null;
        });
        (_pollCount, _polledAt) = (_pollCount - 1, Link.Shard.Now);
        ThrowPending();
        _returnedAt = item?.Record is null ? _returnedAt : Link.Shard.Now;
        return item;

        bool HasNews() => Link.Handlers.Count > 0 || !Fetched.IsEmpty || cancel.IsCancellationRequested;
    }

    /// <summary>Makes a call of Consume throw, after the handlers that are due.</summary>
    public void Fail(Error error, string? topic = null) => Link.Handlers.Post(
        () => _failure = Errors.OfConsume(error, new TopicPartitionOffset(topic, 0, Offset.Unset)));

    /// <summary>Revokes all partitions, commits if that is automatic, and leaves the group.</summary>
    public void Leave()
    {
        ThrowIfFatal();
        if (Group is { IsClosing: true, HasLeft: true })
        {
            throw Errors.Exception(ErrorCode.Local_Destroy, "Consumer already closed");
        }
        NoteIf(Group.IsRebalancing && Calls.HasJoined, "called Close during a rebalance", "throw or hang");
        Group.BeginClose();
        while (Link.WaitUntil(() => Group.HasLeft || Link.Handlers.Count > 0, Instant.Never)
            && Link.Handlers.TryServeOne())
        {
            _failure = null;
        }
        ThrowPending();
    }

    public void ThrowIfFatal()
    {
        if (Group.FatalError is { } error)
        {
            throw new KafkaException(error);
        }
    }

    public string? Unfinished(IReadOnlyList<IBusyClient> all)
    {
        if (_returnedAt?.PlusMs(ProcessingMsMax) > Link.Shard.Now)
        {
            return "has not called Consume again since its last record";
        }
        var cluster = Link.Host.Cluster;
        var shared = all.OfType<ConsumerSession>()
            .Where(
                other => other.Settings.Group.GroupId == Settings.Group.GroupId && !other.Group.IsRebalancing)
            .SelectMany(static other => other.Group.Owned);
        if (cluster.Partitions.Where(one => Group.Latest.Matches(one.Topic)).Except(shared).ToList()
            is [var orphan, ..])
        {
            return Group.IsConsumeLate
                ? $"has not called Consume within max.poll.interval.ms, so no member reads {orphan}; "
                    + "look for an endless retry or wait after its last record"
                : $"is subscribed to {orphan}, which no member of its group has been assigned";
        }
        var lagging = Assignment.All.Find(
            held => !held.IsPaused && Fetched.NextOffset(held) < cluster.Leader(held.Id)?.LastStable);
        return lagging is null ? null
            : Fetched.NextOffset(lagging).Value < 0
                ? $"has no valid offset for {lagging.Id}; see auto.offset.reset"
            : $"has not read {lagging.Id} from offset {Fetched.NextOffset(lagging)} on";
    }

    private void OnClosed()
    {
        Link.Host.Clients.Remove(this);
        NoteIf(Calls.HasJoined && !Group.IsClosing, "disposed a consumer without Close", "spin for ever");
    }

    /// <summary>Tells of a fault of the real client that this one does not copy.</summary>
    private void NoteIf(bool hasHappened, string action, string effect)
    {
        if (hasHappened && Link.Host.Calls is { IsLive: true, IsOfTest: false })
        {
            Link.Host.Journal.Tally.Remarks.Add(
                $"Not shown: {Link.Host.Name} {action}. The real client may then {effect}.");
        }
    }

    private void ThrowPending()
    {
        (var pending, _thrown, _failure) = (_thrown ?? _failure, null, null);
        if (pending is not null)
        {
            ExceptionDispatchInfo.Throw(pending);
        }
    }

    /// <summary>The position also moves past transaction markers, for which this returns null.</summary>
    private FetchedItem? Take()
    {
        var item = Fetched.Take();
        if (item.Error is null)
        {
            Link.Host.Cluster.OnActivity();
            item.Held.Position = item.Next;
            item.Held.Stored = Settings.AutoStores ? item.Next : item.Held.Stored;
        }
        if (item.Record is { } record)
        {
            Link.Facts.OnRead(Link.Host, Settings, item.Held.Id, record.Offset.Value);
        }
        return item is { Error: null, Record: null } ? null : item;
    }

    private async EngineTask WatchPolls()
    {
        long limitMs = Settings.Group.PollIntervalMaxMs;
        for (var idleMs = 0L; await Link.Pause(limitMs - idleMs + 1);)
        {
            idleMs = _pollCount > 0 || !Rebalances.HasAssigned ? 0 : Link.Shard.Now.MsSince(_polledAt);
            if (idleMs > limitMs)
            {
                idleMs = 0;
                Group.OnConsumeLate();
            }
        }
    }

    private void AddFigures(JsonObject figures)
    {
        foreach (var held in Assignment.All)
        {
            var topic = figures["topics"]![held.Id.Topic] ??=
                new JsonObject { ["topic"] = held.Id.Topic, ["partitions"] = new JsonObject() };
            var committed = held.Committed.Value < 0 ? (long?)null : held.Committed.Value;
            topic["partitions"]![$"{held.Id.Partition}"] = new JsonObject
            {
                ["partition"] = held.Id.Partition,
                ["app_offset"] = held.Position?.Offset.Value ?? Offset.Unset.Value,
                ["stored_offset"] = held.Stored?.Offset.Value ?? Offset.Unset.Value,
                ["committed_offset"] = committed ?? Offset.Unset.Value,
                ["lo_offset"] = held.Watermarks.Low.Value,
                ["hi_offset"] = held.Watermarks.High.Value,
                ["consumer_lag"] = held.End?.Value - committed ?? -1,
            };
        }
    }
}
