using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Models.Transactions;
using Testbed.Sim.Plans;
using Testbed.Wire;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A read_committed consumer of a topic with transactions. It compares each record with the committed log,
/// and adds the record to the client history.
/// </summary>
internal sealed class CommittedReaderProgram(
    ClientContext client, ExpectedTopic topic, CommittedReaderPlan plan)
    : IConsumingClient
{
    private const long PollMs = 1_000;
    private const long BackoffMs = 500;

    private readonly PartitionConsumer _consumer = new(client.Cluster, new ConsumerOptions
    {
        Isolation = IsolationLevel.ReadCommitted,
        FetchWaitMs = 200,
        PartitionBytesMax = plan.PartitionBytesMax,
        RequestTimeoutMs = ClientPrograms.RequestTimeoutMs,
        Rack = plan.Rack,
    });

    private readonly long[] _next = new long[topic.Plan.Partitions];

    public bool HasCaughtUp => client.Expected.IsReadToEnd(topic, partition => _next[partition]);

    /// <summary>Checks one record. Returns its identity, or null if no workload has sent it.</summary>
    public static RecordIdentity? Check(
        ClientContext client, TopicPartition partition, in ConsumedRecord record)
    {
        var (expected, place) = (client.Expected, $"offset {record.Offset} of {partition}");
        if (WorkloadRecord.IdentityOf(record) is not { } identity)
        {
            client.Check(new BrokenPromise("unsent-read", $"{place} holds a record never sent"));
            return null;
        }
        var history = expected.Topic(partition.Topic).Partitions[partition.Partition];
        expected.Promises.Count(["F2", "T11"], expected.ExcuseForAll);
        client.Check(expected.IsDamaged
            ? history.CheckContent(record.Offset.Value, identity)
            : expected.Transactions.FateAt(partition, record.Offset) switch
            {
                TxnFate.Aborted => new BrokenPromise("F2", $"read_committed returned the aborted {place}"),
                TxnFate.Open when !expected.Transactions.IsCommittedByRebuild(partition, record.Offset) =>
                    new BrokenPromise("T11", $"read_committed returned the undecided {place}"),
                _ => history.OnRead(record.Offset.Value, identity),
            });
        return identity;
    }

    /// <summary>Keeps consuming until the run ends.</summary>
    public async EngineTask Follow()
    {
        client.Expected.Consumers[client.Node.Value] = this;
        AssignAll();
        var random = client.Shard.Random("workload");
        while (true)
        {
            var poll = await Poll();
            if (poll.Partition is { Partition: var index } && plan.GoesBackOneIn > 0
                && client.Expected.IsWorkTime && random.Chance(1, plan.GoesBackOneIn))
            {
                Seek(index, random.Between(0, _next[index]));
            }
        }
    }

    /// <summary>Performs the final read of the topic, after all transactions have ended.</summary>
    public async EngineTask ReadBack()
    {
        await client.Topics.Create(topic.Plan);
        var ends = new List<long>();
        for (var i = 0; i < _next.Length; i++)
        {
            ends.Add((await client.FindEnd(topic.Partition(i))).Value);
        }
        AssignAll();
        while (ends.Where((end, i) => _next[i] < end).Any())
        {
            var poll = await Poll();
            var index = poll.Partition?.Partition ?? 0;
            topic.ReadBack.AddRange(poll.Records.Select(record =>
                (index, record.Offset, WorkloadRecord.IdentityOf(record) ?? default)));
        }
        for (var i = 0; i < topic.Histories.Count; i++)
        {
            topic.Histories[i].OnReadBack(client.History, ends[i]);
        }
        client.Check(topic.Plan.IsCompacted && !client.Expected.IsDamaged ? JudgeKeys() : null);
        client.Expected.Done.Add(client.Node.Value);
    }

    /// <summary>Checks that compaction has kept the last committed record of each key.</summary>
    private BrokenPromise? JudgeKeys()
    {
        var transactions = client.Expected.Transactions;
        var committed = transactions.All.SelectMany(one =>
            one.Stored.Where(record => record.Partition.Topic == topic.Name && IsCommitted(one, record)));
        var lost = committed.GroupBy(static record => record.Key)
            .Select(static records => records.MaxBy(static record => record.Offset.Value))
            .Where(last => !topic.ReadBack.Exists(read => read.Offset == last.Offset))
            .ToList();

        // A torn transaction may have committed a later record whose offset its producer never learned.
        return lost is [var first, ..] && transactions.Torn.All(static one => one.Outcome == Outcome.Ok)
            ? new BrokenPromise(
                "P8", $"{first.Partition} lacks offset {first.Offset}, the last committed of key {first.Key}")
            : null;
    }

    /// <summary>With real nodes, a transaction of unknown outcome shows only in the final read.</summary>
    private bool IsCommitted(ClientTransaction owner, TransactionalRecord record) => client.Expected.IsReal
        ? owner.Outcome == Outcome.Ok
            || (owner.Outcome == Outcome.Unknown && topic.ReadBack.Exists(it => it.Offset == record.Offset))
        : client.Expected.Transactions.FateAt(record.Partition, record.Offset) == TxnFate.Committed;

    private void AssignAll()
    {
        for (var i = 0; i < _next.Length; i++)
        {
            _consumer.Assign(topic.Partition(i), Offset.Zero);
            Seek(i, 0);
        }
    }

    private void Seek(int index, long offset)
    {
        _next[index] = offset;
        _consumer.Seek(topic.Partition(index), new Offset(offset));
        if (!topic.Plan.IsCompacted)
        {
            client.History.OnSought(topic.Histories[index], offset);
        }
    }

    private async EngineTask<ConsumerPoll> Poll()
    {
        var poll = await _consumer.Poll(PollMs);
        if (poll is { Partition: { } partition, Error: ErrorCode.None })
        {
            Take(partition, poll);
        }
        else if (poll.Partition is { } failed)
        {
            await OnFetchError(failed, poll);
        }
        return poll;
    }

    private void Take(TopicPartition partition, in ConsumerPoll poll)
    {
        var operation = client.History.Begin();
        foreach (var record in poll.Records)
        {
            if (Check(client, partition, record) is { } identity && !topic.Plan.IsCompacted)
            {
                operation.OnPolled(topic.Histories[partition.Partition], record.Offset.Value, identity);
            }
        }
        operation.OnEnded(Outcome.Ok, client.Expected.Now);
        _next[partition.Partition] = poll.Next.Value;
    }

    /// <summary>Skips records that retention has deleted. Any other error needs damaged data.</summary>
    private async EngineTask OnFetchError(TopicPartition partition, ConsumerPoll poll)
    {
        var next = _next[partition.Partition];
        if (poll.Error == ErrorCode.OffsetOutOfRange && !topic.Plan.IsCompacted
            && next < client.Expected.StartOf(topic, partition.Partition))
        {
            next = (await client.Topics.FindStart(partition)).Value;
        }
        else if (!client.Expected.IsDamaged)
        {
            client.Check(
                new BrokenPromise("F6", $"{partition} could not be read from {next}: got {poll.Error}"));
        }
        await client.Shard.Delay(BackoffMs);
        Seek(partition.Partition, next);
    }
}
