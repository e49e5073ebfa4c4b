using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using Testbed.Foundation;
using Testbed.Sim.Faults;
using Testbed.Testing.Simulation.Calls;
using Testbed.Testing.Simulation.Threads;
using CommittedOffsets = Confluent.Kafka.CommittedOffsets;
using EngineOffset = Testbed.Foundation.Offset;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>Commits the stored offsets of a consumer, on request and automatically.</summary>
internal sealed class StoredOffsets(ConsumerSession session)
{
    private readonly WaitList _commitEnds = new(session.Link.Shard);
    private int _commitCount;    // the commits without a result

    private ClientLink Link => session.Link;

    /// <summary>
    /// Commits in the background until the client is closed, also while the service is busy.
    /// </summary>
    public async EngineTask CommitPeriodically()
    {
        while (session.Settings is { AutoCommits: true, AutoCommitIntervalMs: > 0 and var ms }
            && await Link.Pause(ms))
        {
            await AutoCommit(session.Group.IsRebalancing ? [] : Advanced());
        }
    }

    /// <summary>Auto-commits the stored offsets of removed partitions, even below the committed.</summary>
    public void CommitRemoved(List<HeldPartition> partitions) =>
        _ = AutoCommit(partitions.ConvertAll(static held => held.Id.ToConfluent(held.Stored)));

    /// <summary>Lists the assignment with the stored offsets that are above the committed ones.</summary>
    public List<TopicPartitionOffset> Advanced() => session.Assignment.All.ConvertAll(
        static held => held.Id.ToConfluent(held.Stored?.Offset > held.Committed ? held.Stored : null));

    public EngineTask<Client.CommittedOffsets> Fetch(List<EnginePartition> partitions, Instant deadline) =>
        session.Group.OffsetClient.Fetch(partitions, deadline);

    public async EngineTask WaitForCommits()
    {
        while (_commitCount > 0)
        {
            await _commitEnds.Wait(Instant.Never);
        }
    }

    /// <summary>Commits the offsets that are not special. If one is refused, all count as failed.</summary>
    public async EngineTask<CommittedOffsets> Commit(List<TopicPartitionOffset> offsets)
    {
        var valid = offsets.ToEngine();
        Link.Facts.OnCommit(Link.Host, session.Settings.Group.GroupId, valid);
        _commitCount++;
        var result = Link.Host.Aimed.Failing.OfCommit(Link.Host) is { } failure
            ? await Fail(failure)
            : await session.Group.Commit(valid);
        result = result.Refused is [.., var last] ? result with { Error = last.Value, Refused = [] } : result;
        var outcomes = result.ToConfluent(offsets);
        foreach (var one in outcomes.Where(static one => one is { Error.IsError: false, Offset.Value: >= 0 }))
        {
            if (session.Assignment.Find(one.TopicPartition.ToEngine()) is { } held
                && held.Committed.Value != one.Offset.Value)
            {
                Link.Host.Cluster.OnActivity();
                held.Committed = new EngineOffset(one.Offset.Value);
            }
        }
        _commitCount--;
        _commitEnds.WakeAll();
        return new CommittedOffsets(outcomes, result.Error.ToConfluent());
    }

    /// <summary>Returns an error that remains after librdkafka has used up its retries.</summary>
    private async EngineTask<Client.CommitResult> Fail(DueFailure failure)
    {
        await Link.Pause(Timeouts.Ms(failure.After));
        var code = failure.How switch
        {
            CallFailure.TimedOut => Wire.ErrorCode.RequestTimedOut,
            CallFailure.Unavailable => Wire.ErrorCode.CoordinatorLoadInProgress,
            _ => Wire.ErrorCode.NotCoordinator,
        };
        return new Client.CommitResult(code, MayBeStored: false);
    }

    private async EngineTask AutoCommit(List<TopicPartitionOffset> offsets)
    {
        if (session is { Settings.AutoCommits: true, Group: { IsLost: false, FatalError: null } }
            && offsets.ToEngine() is { Count: > 0 } valid)
        {
            var result = await Commit(offsets);
            Link.Host.OnAutoCommit(valid, result.Error);
            if (session.Handlers.Committed is { } handler)
            {
                Link.Handlers.Post(() => Link.Notices.Run(() => handler(result)), isUrgent: true);
            }
        }
    }
}
