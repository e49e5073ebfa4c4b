using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Foundation;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// The partitions that a consumer reads. As in librdkafka, they need not be those that its group has given
/// it.
/// </summary>
internal sealed class ConsumerAssignment(ConsumerSession session)
{
    private readonly SortedDictionary<EnginePartition, HeldPartition> _known = [];

    public List<HeldPartition> All => [.. _known.Values.Where(static held => held.IsAssigned)];

    private ClientLink Link => session.Link;

    /// <summary>Returns a partition, which the consumer knows from now on.</summary>
    public HeldPartition Get(EnginePartition partition) =>
        _known.TryGetValue(partition, out var held) ? held : _known[partition] = new HeldPartition(partition);

    /// <summary>
    /// Returns null unless the consumer has used the partition, or another one of its topic.
    /// </summary>
    public HeldPartition? Find(EnginePartition partition) =>
        _known.Keys.Any(other => other.Topic == partition.Topic) ? Get(partition) : null;

    public void Add(List<TopicPartitionOffset> starts)
    {
        var usedTopics = _known.Keys.Select(static id => id.Topic).ToList();
        var added = new SortedDictionary<EnginePartition, Offset>();
        foreach (var start in starts.OrderBy(static one => one.TopicPartition.ToEngine()))
        {
            var id = start.TopicPartition.ToEngine();
            if (start.Offset is { IsSpecial: false, Value: < 0 and > FetchQueue.TailBase }
                || !added.TryAdd(id, start.Offset))
            {
                throw Errors.Invalid($"{id} is named twice, or has an invalid offset.");
            }
            if (Get(id).IsAssigned)
            {
                throw Errors.Exception(ErrorCode.Local_Conflict, $"{id} is already assigned.");
            }
        }
        foreach (var (id, offset) in added)
        {
            Get(id).IsAssigned = true;
            session.Fetched.Add(Get(id));
            if (!usedTopics.Contains(id.Topic))
            {
                _ = ReportIfMissing(id);
            }
            if (offset != Offset.Unset && offset != Offset.Stored)
            {
                session.Fetched.Seek(Get(id), offset);
            }
        }
        _ = Start([.. added.Keys.Select(Get).Select(static held => (held, held.Version))]);
    }

    public void Remove(List<EnginePartition> partitions)
    {
        if (partitions.FindAll(one => Find(one) is not { IsAssigned: true }) is [var other, ..])
        {
            throw Errors.Invalid($"{other} is not assigned.");
        }
        Remove(All.FindAll(held => partitions.Contains(held.Id)));
    }

    public void Clear() => Remove(All);

    private void Remove(List<HeldPartition> removed)
    {
        session.Offsets.CommitRemoved(removed);
        foreach (var held in removed)
        {
            (held.IsAssigned, held.IsStarted, held.Position, held.Stored) = (false, false, null, null);
            session.Fetched.Remove(held);
        }
    }

    /// <summary>Tells the error handler about a missing partition. A new topic gets time to appear.</summary>
    private async EngineTask ReportIfMissing(EnginePartition id)
    {
        if (Link.AbsenceOf(id) == ErrorCode.UnknownTopicOrPart)
        {
            await Link.Pause(Link.Settings.TopicWaitMs);
        }
        if (Get(id).IsAssigned && Link.AbsenceOf(id) is { } absence)
        {
            Link.Notices.Report(Errors.Of(absence, $"{id} does not exist."));
        }
    }

    /// <summary>Starts the partitions without an offset at the committed one.</summary>
    private async EngineTask Start(List<(HeldPartition Held, int Version)> added)
    {
        added.ForEach(one => Link.Cluster.Metadata.MarkUsed(one.Held.Id.Topic, Link.Shard.Now));
        await session.Offsets.WaitForCommits();
        while (Waiting() is [_, ..] asked)
        {
            var found =
                await session.Offsets.Fetch(asked.ConvertAll(static held => held.Id), Link.RequestDeadline);
            if (!found.IsOk)
            {
                var refused = Wire.ErrorCodes.IsRetriable(found.Error) ? [] : Waiting();
                refused.ForEach(held => session.Fetched.Fail(held, found.Error.ToConfluent()));
                await Link.Pause(Link.Cluster.Options.RetryBackoffMaxMs);
                continue;
            }
            foreach (var held in Waiting())
            {
                var isCommitted = found.Offsets.TryGetValue(held.Id, out var at);
                held.Committed = isCommitted ? at.Offset : EngineOffset.None;
                session.Fetched.Seek(
                    held, isCommitted ? at.Offset.Value : Offset.Unset, isCommitted ? at.Epoch : null);
            }
        }

        List<HeldPartition> Waiting() => added
            .FindAll(one => !one.Held.IsStarted && one.Held.Version == one.Version && !Link.IsClosed)
            .ConvertAll(static one => one.Held);
    }
}
