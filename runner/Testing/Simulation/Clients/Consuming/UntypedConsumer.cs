using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Client;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// The members of a simulated consumer that do not depend on the types of its keys and values.
/// </summary>
internal abstract class UntypedConsumer(ConsumerSession session) : SimulatedClient(session.Link, owner: null)
{
    public string MemberId => Entered.Group.Identity.MemberId;

    public List<TopicPartition> Assignment =>
        Entered.Assignment.All.ConvertAll(static held => held.Id.ToConfluent());

    public List<string> Subscription => [.. Entered.Group.Latest.Names];

    public IConsumerGroupMetadata ConsumerGroupMetadata => new GroupMembershipToken(Entered.Group.Identity);

    protected ConsumerSession Entered
    {
        get
        {
            Link.Enter();
            return session;
        }
    }

    public void Subscribe(string topic) => Subscribe([topic]);

    public void Subscribe(IEnumerable<string> topics)
    {
        Link.Enter();
        var names = topics.ToList();
        if (names.Contains(null!))
        {
            throw new ArgumentNullException(nameof(topics), "No topic may be null.");
        }
        if (names.Count == 0 || names.Contains("") || names.HasDuplicates())
        {
            throw Errors.Invalid("Name one or more different topics.");
        }
        Subscribe(new TopicSubscription(names, isWholeMatch: !session.Settings.IsClassic));
    }

    public void Unsubscribe() => Subscribe(TopicSubscription.None);

    public void Assign(TopicPartition partition) => Assign([partition]);

    public void Assign(TopicPartitionOffset partition) => Assign([partition]);

    public void Assign(IEnumerable<TopicPartition> partitions) => Assign(partitions.Select(AtCommitted));

    public void Assign(IEnumerable<TopicPartitionOffset> partitions) =>
        Entered.Rebalances.Change(partitions.ToList(), isIncremental: false);

    public void IncrementalAssign(IEnumerable<TopicPartition> partitions) =>
        IncrementalAssign(partitions.Select(AtCommitted));

    public void IncrementalAssign(IEnumerable<TopicPartitionOffset> partitions) =>
        Entered.Rebalances.Change(partitions.ToList(), isIncremental: true);

    public void IncrementalUnassign(IEnumerable<TopicPartition> partitions) =>
        Entered.Rebalances.Subtract(partitions.ToEngine());

    public void Unassign() => Entered.Rebalances.Change([], isIncremental: false);

    public void StoreOffset(TopicPartitionOffset offset)
    {
        Link.Enter();
        var valid = new[] { offset }.ToEngine();
        Link.Host.RunWithOffsets(ServiceCallKind.StoreOffset, valid, () =>
        {
            var held = session.Settings.AutoStores
                ? throw Errors.Invalid("StoreOffset needs enable.auto.offset.store=false.")
                : Known(offset.TopicPartition);
            if (!held.IsAssigned && valid.Count > 0)
            {
                throw Errors.Exception(ErrorCode.Local_State, $"{held.Id} is not assigned.");
            }
            (var before, held.Stored) = (held.Stored, valid.Count > 0 ? valid[held.Id] : null);
            if (held.Stored != before)
            {
                Link.Host.Cluster.OnActivity();
            }
        });
    }

    public List<TopicPartitionOffset> Commit()
    {
        var offsets = Entered.Offsets.Advanced();
        if (session.Group.IsLost && offsets.Count > 0)
        {
            throw Errors.Exception(ErrorCode.Local_AssignmentLost);
        }
        Send(offsets);
        return offsets;
    }

    public void Commit(IEnumerable<TopicPartitionOffset>? offsets)
    {
        Link.Enter();
        if (offsets is null)
        {
            Commit();
        }
        else if (offsets.ToList() is [_, ..] all)
        {
            Send(all);
        }
    }

    public void Seek(TopicPartitionOffset tpo)
    {
        var held = Known(tpo.TopicPartition);
        if (!held.IsStarted)
        {
            throw Errors.Exception(
                ErrorCode.Local_State, $"{held.Id} is not being fetched. Pass the offset to Assign instead.");
        }
        held.Position = tpo.Offset == Offset.Stored
            ? throw Errors.Invalid("Seek does not take Offset.Stored.")
            : null;
        session.Fetched.Seek(held, tpo.Offset);
    }

    public void Pause(IEnumerable<TopicPartition> partitions) => Pause(partitions, isPaused: true);

    public void Resume(IEnumerable<TopicPartition> partitions) => Pause(partitions, isPaused: false);

    public List<TopicPartitionOffset> Committed(TimeSpan timeout) => Committed(Assignment, timeout);

    public List<TopicPartitionOffset> Committed(IEnumerable<TopicPartition> partitions, TimeSpan timeout)
    {
        var (deadline, asked) = (Link.Enter(timeout), partitions.ToEngine());
        if (asked.Count == 0)
        {
            return [];
        }
        var found = Link.Process.Call(() => session.Offsets.Fetch(asked, deadline));
        return Wire.ErrorCodes.IsRetriable(found.Error) ? throw Errors.Exception(ErrorCode.Local_TimedOut)
            : found.IsOk ? asked.ConvertAll(one => one.ToConfluent(found.Offsets))
            : throw new KafkaException(found.Error.ToConfluent());
    }

    public Offset Position(TopicPartition partition) => PositionOf(partition).Offset;

    public TopicPartitionOffset PositionOf(TopicPartition partition)
    {
        var held = Entered.Assignment.Get(partition.ToEngine());
        return held.Id.ToConfluent(held.Position);
    }

    public List<TopicPartitionOffset> OffsetsForTimes(
        IEnumerable<TopicPartitionTimestamp> timestampsToSearch, TimeSpan timeout)
    {
        // The last timestamp counts for a partition that is named twice.
        var (deadline, all) = (Link.Enter(timeout), timestampsToSearch.ToList());
        var times =
            all.ToLookup(static one => one.TopicPartition, static one => one.Timestamp.UnixTimestampMs);
        return FindOffsets(
            all.ConvertAll(one => (one.TopicPartition.ToEngine(), times[one.TopicPartition].Last())),
            deadline);
    }

    public WatermarkOffsets GetWatermarkOffsets(TopicPartition topicPartition) =>
        Entered.Assignment.Get(topicPartition.ToEngine()).Watermarks;

    public WatermarkOffsets QueryWatermarkOffsets(TopicPartition topicPartition, TimeSpan timeout)
    {
        var (deadline, id) = (Link.Enter(timeout), topicPartition.ToEngine());
        var found = FindOffsets([(id, OffsetFinder.Earliest), (id, OffsetFinder.Latest)], deadline);
        return new WatermarkOffsets(found[0].Offset, found[1].Offset);
    }

    public void Close()
    {
        if (!Link.Process.IsOver)
        {
            Entered.Leave();
            Dispose();
        }
    }

    private static TopicPartitionOffset AtCommitted(TopicPartition partition) => new(partition, Offset.Unset);

    private HeldPartition Known(TopicPartition partition) => Entered.Assignment.Find(partition.ToEngine())
        ?? throw Errors.Exception(ErrorCode.Local_UnknownPartition, $"{partition} was never assigned.");

    /// <summary>
    /// Returns after the group's first step, so that the next Consume sees a revocation first.
    /// </summary>
    private void Subscribe(TopicSubscription wanted)
    {
        Entered.ThrowIfFatal();
        session.Group.Subscribe(wanted);
        Link.Process.WaitUntil(static () => false, timeoutMs: 1);
    }

    private void Send(List<TopicPartitionOffset> offsets)
    {
        var valid = offsets.ToEngine();
        session.ThrowIfFatal();
        if (valid.Count == 0)
        {
            throw Errors.Exception(ErrorCode.Local_NoOffset);
        }
        Link.Host.RunWithOffsets(ServiceCallKind.Commit, valid, () =>
        {
            var result = Link.Process.Call(() => session.Offsets.Commit(offsets));
            if (result.Error.IsError)
            {
                throw new KafkaException(result.Error);
            }
        });
    }

    private void Pause(IEnumerable<TopicPartition> partitions, bool isPaused)
    {
        Link.Enter();
        var results = new List<TopicPartitionError>();
        foreach (var id in partitions.ToEngine())
        {
            var held = session.Assignment.Find(id);
            held?.IsPaused = isPaused;
            if (held is { IsAssigned: true })
            {
                session.Fetched.ApplyPause(held);
            }
            results.Add(new(
                id.ToConfluent(), held is null ? Errors.Of(ErrorCode.Local_UnknownPartition) : Errors.None));
        }
        results.OrThrow(static one => one.Error, static all => new TopicPartitionException(all));
    }

    private List<TopicPartitionOffset> FindOffsets(
        List<(EnginePartition, long)> timestamps, Foundation.Instant deadline) =>
        Link.Process.Call(() => Link.FindOffsets(timestamps, session.Settings.Reading.Isolation, deadline))
            .OrThrow(ErrorCode.Local_UnknownPartition)
            .Select(static one => one.At)
            .OrThrow(static one => one.Error, static all => new TopicPartitionOffsetException(all))
            .ConvertAll(static one => one.TopicPartitionOffset);
}

/// <summary>The group and membership of a simulated consumer, for SendOffsetsToTransaction.</summary>
internal sealed record GroupMembershipToken(ConsumerGroupIdentity Identity) : IConsumerGroupMetadata;
