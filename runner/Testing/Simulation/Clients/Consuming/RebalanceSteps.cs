using System;
using System.Collections.Generic;
using System.Linq;
using Confluent.Kafka;
using EnginePartition = Testbed.Foundation.TopicPartition;

namespace Testbed.Testing.Simulation.Clients;

/// <summary>
/// Runs the handlers of a rebalance, and changes the assignment by the rules of Confluent.Kafka.
/// </summary>
internal sealed class RebalanceSteps(ConsumerSession session)
{
    private int _changeCount;

    /// <summary>True once a rebalance has given the consumer an assignment.</summary>
    public bool HasAssigned { get; private set; }

    private bool IsCooperative => session.Group.IsCooperative == true;

    /// <summary>Adds to the assignment if the change is incremental, and otherwise replaces it.</summary>
    public void Change(List<TopicPartitionOffset> starts, bool isIncremental)
    {
        starts.ForEach(static one => Arguments.Name(one.Topic));
        if (MayChange(isIncremental))
        {
            if (!isIncremental)
            {
                session.Assignment.Clear();
            }
            session.Assignment.Add(starts);
        }
    }

    public void Subtract(List<EnginePartition> partitions)
    {
        if (MayChange(isIncremental: true))
        {
            session.Assignment.Remove(partitions);
        }
    }

    public void Assign(List<EnginePartition> partitions) => Step(() =>
    {
        session.Calls.OnAssigned(partitions);
        HasAssigned = true;
        var starts = session.Handlers.Assigned is { } handler
            ? Call(() => handler(partitions.ToConfluent())).ToList()
            : partitions.ConvertAll(static one => one.ToConfluent(at: null));
        var returned = starts.Select(static one => one.TopicPartition.ToEngine());
        if (IsCooperative && !returned.Order().SequenceEqual(partitions.Order()))
        {
            throw new InvalidOperationException(
                "With a cooperative assignor, the assigned handler must return exactly its partitions.");
        }
        Change(starts, IsCooperative);
    });

    /// <summary>Ignores the partitions that the handler returns, as Confluent.Kafka does.</summary>
    public void Revoke(List<EnginePartition> partitions) => Step(() =>
    {
        var isLost = session.Group.IsLost;
        session.Calls.OnRevoked(partitions, isLost);
        var handler = (isLost ? session.Handlers.Lost : null) ?? session.Handlers.Revoked;
        Call(() => handler?.Invoke(
            partitions.ConvertAll(one => one.ToConfluent(session.Assignment.Get(one).Position))));
        if (IsCooperative)
        {
            Subtract(partitions);
        }
        else
        {
            session.Assignment.Clear();
        }
    });

    /// <summary>A consumer that is closing or has failed turns every change into an Unassign.</summary>
    private bool MayChange(bool isIncremental)
    {
        session.Link.Enter();
        _changeCount++;
        if (session.Group is { IsClosing: true } or { FatalError: not null })
        {
            session.Assignment.Clear();
            return false;
        }
        if (session.Group.IsCooperative == !isIncremental)
        {
            throw Errors.Exception(ErrorCode.Local_State, isIncremental
                ? "With an eager assignor, use Assign and Unassign."
                : "With a cooperative assignor, use IncrementalAssign and IncrementalUnassign.");
        }
        return true;
    }

    private T Call<T>(Func<T> handler)
    {
        var (before, result) = (_changeCount, handler());
        return before == _changeCount ? result : throw new InvalidOperationException(
            "A rebalance handler must not call Assign or Unassign. The assigned handler can return offsets.");
    }

    /// <summary>
    /// After an exception the consumer drops all partitions, and Consume throws the exception.
    /// </summary>
    private void Step(Action step)
    {
        session.Assignment.All.ForEach(session.Fetched.Rewind);    // librdkafka pauses all of them meanwhile
        var isDone = session.Link.Notices.Run(IsCooperative && session.Handlers.ReturnsRevoked
            ? static () => throw new InvalidOperationException(
                "With a cooperative assignor, the revoked and lost handlers must not return partitions.")
            : step);
        if (!isDone)
        {
            session.Assignment.Clear();
        }
    }
}

/// <summary>The handlers of a consumer. They run inside Consume or Close, on the calling thread.</summary>
internal sealed record ConsumerHandlers(
    Func<List<TopicPartition>, IEnumerable<TopicPartitionOffset>>? Assigned,
    Func<List<TopicPartitionOffset>, object>? Revoked,
    Func<List<TopicPartitionOffset>, object>? Lost,
    Action<CommittedOffsets>? Committed,
    bool ReturnsRevoked);
