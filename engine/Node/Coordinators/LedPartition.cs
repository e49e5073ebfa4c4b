using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;

namespace Testbed.Node.Coordinators;

/// <summary>One leadership of a partition of a coordinator's topic. It loads the state.</summary>
/// <remarks>
/// <code>
/// Loading -> Loaded   the log is replayed
/// Loading -> Broken   the log cannot be read
/// any     -> Closed   the leadership ends, or the node stops
/// </code>
/// </remarks>
internal sealed class LedPartition(IShard shard, Partition partition, StoppedTasks tasks)
{
    public Partition Partition => partition;

    public CoordinatorWriter Writer { get; } = new(shard, partition);

    public Instant BeganAt { get; } = shard.Now;

    public CoordinatorPhase Phase { get; private set; }

    public bool IsLoaded => Phase == CoordinatorPhase.Loaded;

    public async EngineTask Load(CoordinatorLog kind, ICoordinatorPartition state)
    {
        Invariant.Assert(Phase == CoordinatorPhase.Loading);
        var (end, problem) = await new CoordinatorReader(shard, kind, state).Load(partition);
        if (Phase == CoordinatorPhase.Closed)
        {
            return;
        }
        if (problem is not null)
        {
            Phase = CoordinatorPhase.Broken;
            tasks.Report(partition, ReplicaTask.Coordinator, problem);
            shard.Trace.Emit(new CoordinatorFailed(partition.Name, problem));
            return;
        }
        Writer.AdvanceTo(end);
        Phase = CoordinatorPhase.Loaded;
        state.OnLoaded();
    }

    public void Close(ICoordinatorPartition state)
    {
        Invariant.Assert(Phase != CoordinatorPhase.Closed);
        Phase = CoordinatorPhase.Closed;
        tasks.Report(partition, ReplicaTask.Coordinator, problem: null);
        state.OnClosed();
    }
}

/// <summary>The phases of a <see cref="LedPartition"/>.</summary>
internal enum CoordinatorPhase
{
    /// <summary>Requests are rejected, because a group could appear to have no offsets.</summary>
    Loading,
    Loaded,

    /// <summary>The state is unavailable until the leader changes, or the log is repaired.</summary>
    Broken,
    Closed,
}

/// <summary>A coordinator's state for one partition of its topic, during one leadership.</summary>
internal interface ICoordinatorPartition : ICoordinatorState
{
    LedPartition Led { get; }

    /// <summary>Called after the replay, before the first request.</summary>
    void OnLoaded();

    /// <summary>Called once, in any phase. Must close the writer and fail the pending requests.</summary>
    void OnClosed();
}
