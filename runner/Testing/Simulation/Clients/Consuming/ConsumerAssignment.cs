using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Foundation;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;
using Offset = Confluent.Kafka.Offset;

namespace Testbed.Testing.Simulation;

/// <summary>
/// The partitions that a consumer reads. As in librdkafka, they need not be those that its group has given it.
/// </summary>
internal sealed class ConsumerAssignment(ConsumerSession session)
{
    private readonly SortedDictionary<EnginePartition, HeldPartition> _known = [];

    public List<HeldPartition> All => [.. _known.Values.Where(static held => held.IsAssigned)];

    private ClientLink Link => session.Link;

    /// <summary>Returns a partition, which the consumer knows from now on.</summary>
    public HeldPartition Get(EnginePartition partition) =>
        _known.TryGetValue(partition, out var held) ? held : _known[partition] = new HeldPartition(partition);

    /// <summary>Returns null unless the consumer has used the partition, or another one of its topic.</summary>
    public HeldPartition? Find(EnginePartition partition) => _known.ContainsKey(partition)
        || (_known.Keys.Any(other => other.Topic == partition.Topic) && Link.AbsenceOf(partition) is null)
            ? Get(partition)
            : null;

    public void Add(List<TopicPartitionOffset> starts)
    {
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
            if (offset != Offset.Unset && offset != Offset.Stored)
            {
                session.Fetched.Seek(Get(id), offset);
            }
        }
        _ = Start([.. added.Keys.Select(Get).Select(static held => (held, held.Version))]);
    }

    public void Remove(List<EnginePartition> partitions) => Remove(partitions.Distinct().Select(
        one => Find(one) is { IsAssigned: true } held ? held : throw Errors.Invalid($"{one} is not assigned."))
        .ToList());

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

    /// <summary>Starts the partitions without an offset at the committed one, and reports missing ones.</summary>
    private async EngineTask Start(List<(HeldPartition Held, int Version)> added)
    {
        added.ForEach(one => Link.Cluster.Metadata.MarkUsed(one.Held.Id.Topic, Link.Shard.Now));
        await session.Offsets.WaitForCommits();
        while (Waiting() is [_, ..] asked)
        {
            var found = await session.Offsets.Fetch(asked.ConvertAll(static held => held.Id), Link.RequestDeadline);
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
                session.Fetched.Seek(held, isCommitted ? at.Offset.Value : Offset.Unset, isCommitted ? at.Epoch : null);
            }
        }
        foreach (var (held, _) in added)
        {
            if (held.IsAssigned && !Link.IsClosed && Link.AbsenceOf(held.Id) == ErrorCode.Local_UnknownPartition)
            {
                session.Fetched.Fail(held, Errors.Of(ErrorCode.Local_UnknownPartition, $"{held.Id} does not exist."));
            }
        }

        List<HeldPartition> Waiting() => added
            .FindAll(one => !one.Held.IsStarted && one.Held.Version == one.Version && !Link.IsClosed)
            .ConvertAll(static one => one.Held);
    }
}
