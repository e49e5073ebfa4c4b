using Testbed.Foundation;

namespace Testbed.Node.Replication;

/// <summary>The state of one damaged replica. Only <see cref="RepairCore"/> changes it.</summary>
internal sealed class RepairCase(ReplicaId replica, Instant foundAt)
{
    private const long RetryMsMin = 1_000;
    private const long RetryMsMax = 60_000;

    public ReplicaId Replica => replica;

    public Instant FoundAt { get; } = foundAt;

    public RepairStage Stage { get; private set; }

    public Instant DueAt { get; private set; } = foundAt;

    public DoublingPause Pause { get; } = new(RetryMsMin, RetryMsMax);

    /// <summary>With <see cref="NeedsNewFiles"/>, one of the two reasons for a new copy.</summary>
    public bool IsOutvoted { get; set; }

    public bool NeedsNewFiles { get; set; }

    /// <summary>Null in the stage Damaged, so each attempt reads the leader's log from its start.</summary>
    public LeaderReading? Leader { get; set; }

    public void BecomeDue(RepairStage stage, Instant at)
    {
        Invariant.Assert(Stage != RepairStage.GivenUp);
        Invariant.Assert(stage != RepairStage.GivenUp || Stage == RepairStage.NeedsCopy);
        (Stage, DueAt, Leader) = (stage, at, null);
    }
}
