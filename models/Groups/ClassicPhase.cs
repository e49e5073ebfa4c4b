namespace Testbed.Models.Groups;

/// <summary>The coordinator's phase in the classic group model.</summary>
public enum ClassicPhase
{
    /// <summary>The coordinator is loading its log.</summary>
    Loading,

    /// <summary>Members must rejoin (PreparingRebalance in Kafka).</summary>
    Joining,

    /// <summary>
    /// The new generation waits for its leader's assignment (CompletingRebalance in Kafka).
    /// </summary>
    Assigning,

    /// <summary>Members can receive their assignments. An empty group is also in this phase.</summary>
    Stable,
}
