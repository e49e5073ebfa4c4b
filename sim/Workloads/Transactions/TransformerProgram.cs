using System;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim.Plans;

namespace Testbed.Sim.Workloads;

/// <summary>
/// A consume-transform-produce workload. It writes one output for each input, and commits its offsets in the
/// same transaction. It stops when all producers have finished and the group has processed all their records.
/// </summary>
internal sealed class TransformerProgram(ClientContext client, TransformerPlan plan)
{
    private const long PollMs = 500;
    private const int PollIntervalMaxMs = 4_000;
    private const int PollRecordsMax = 20;

    private readonly TransactionWriter _writer = new(client, plan);
    private readonly ExpectedTopic _input = client.Expected.Topic(plan.Topic);
    private readonly ExpectedTopic _output = client.Expected.Topic(plan.Output);
    private readonly ExactlyOnce _expected = client.Expected.Transformations[plan.Group];

    public async EngineTask Run()
    {
        await client.Topics.Create(_input.Plan);
        await client.Topics.Create(_output.Plan);
        var consumer = NewConsumer();
        consumer.Subscribe([plan.Topic]);
        while (!client.Expected.HaveProducersFinished
            || !client.Expected.IsReadToEnd(_input, _expected.EndOf))
        {
            var poll = await consumer.Poll(PollMs);
            if (poll.Records.Count > 0 && !await Transform(consumer, poll))
            {
                // The lookup waits for the outcome of a commit that is still open (KIP-447).
                consumer.SeekToCommitted();
            }
            foreach (var (partition, position) in consumer.Positions())
            {
                _expected.OnProcessed(partition.Partition, position.Offset);
            }
        }
        await consumer.Close();
        client.Expected.Done.Add(client.Node.Value);
    }

    private async EngineTask<bool> Transform(GroupConsumer consumer, ConsumerPoll poll)
    {
        var transaction = await _writer.Begin();
        foreach (var record in poll.Records)
        {
            if (CommittedReaderProgram.Check(client, poll.Partition!.Value, record) is { } input)
            {
                transaction.Inputs.Add(input);
                _expected.OnTransformed(poll.Partition.Value.Partition, input, _writer.Send(_output));
            }
        }
        await _writer.Pause(mayStall: true);
        await _writer.SendOffsets(consumer);
        await _writer.Pause(mayStall: true);
        return await _writer.End();
    }

    private GroupConsumer NewConsumer() => new(
        client.Cluster,
        new GroupOptions
        {
            GroupId = plan.Group,
            Protocol = plan.Protocol,
            SessionTimeoutMs = plan.SessionTimeoutMs,
            HeartbeatIntervalMs = Math.Max(1, plan.SessionTimeoutMs / 5),
            PollIntervalMaxMs = PollIntervalMaxMs,
            OffsetReset = OffsetReset.Earliest,
            AutoCommit = false,
            CommitTimeoutMs = (int)ClientPrograms.RequestTimeoutMs,
        },
        new ConsumerOptions
        {
            Isolation = IsolationLevel.ReadCommitted,
            FetchWaitMs = 200,
            PollRecordsMax = PollRecordsMax,
            RequestTimeoutMs = ClientPrograms.RequestTimeoutMs,
        });
}
