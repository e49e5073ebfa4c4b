using System.Collections.Generic;

namespace Testbed.Client;

/// <summary>
/// The group settings of a consumer. Times are in milliseconds. The defaults are those of Kafka's consumer.
/// </summary>
public sealed record GroupOptions
{
    /// <summary>group.id: must not be empty.</summary>
    public required string GroupId { get; init; }

    /// <summary>
    /// group.instance.id: a static member keeps its partitions if it returns within the session timeout
    /// (KIP-345). Null for a dynamic member.
    /// </summary>
    public string? InstanceId { get; init; }

    public GroupProtocol Protocol { get; init; } = GroupProtocol.Classic;

    /// <summary>
    /// group.remote.assignor: `uniform`, `range`, or null for the coordinator's default. Used only with
    /// <see cref="GroupProtocol.Consumer"/>.
    /// </summary>
    public string? RemoteAssignor { get; init; }

    /// <summary>
    /// session.timeout.ms: the coordinator removes a member that sends no heartbeat for this long. With
    /// <see cref="GroupProtocol.Consumer"/>, the coordinator sets this timeout and the heartbeat interval.
    /// </summary>
    public int SessionTimeoutMs { get; init; } = 45_000;

    /// <summary>heartbeat.interval.ms: should be at most a third of the session timeout.</summary>
    public int HeartbeatIntervalMs { get; init; } = 3_000;

    /// <summary>
    /// The timeout of Heartbeat, JoinGroup and SyncGroup requests. It leaves time to recover from a moved
    /// coordinator or a dead connection before the session expires.
    /// </summary>
    internal int RequestTimeoutMs => int.Max(HeartbeatIntervalMs, SessionTimeoutMs / 3);

    /// <summary>
    /// max.poll.interval.ms: a member that does not poll for this long leaves the group. Also used as the
    /// rebalance timeout.
    /// </summary>
    public int PollIntervalMaxMs { get; init; } = 300_000;

    /// <summary>
    /// The supported assignors for <see cref="GroupProtocol.Classic"/>, in order of preference. The member
    /// keeps its partitions during a rebalance only if all of them are cooperative.
    /// </summary>
    public IReadOnlyList<IAssignor> Assignors { get; init; } =
        [new ClientRangeAssignor(), new CooperativeStickyAssignor()];

    /// <summary>
    /// auto.offset.reset: applies if no offset is committed or the position is out of range.
    /// </summary>
    public OffsetReset OffsetReset { get; init; } = OffsetReset.Latest;

    /// <summary>The duration for <see cref="OffsetReset.ByDuration"/>.</summary>
    public long OffsetResetAgeMs { get; init; }

    /// <summary>
    /// enable.auto.commit: commits the offsets of the records that polls have returned. Commits happen
    /// periodically, before a revocation, and on close.
    /// </summary>
    public bool AutoCommit { get; init; } = true;

    public int AutoCommitIntervalMs { get; init; } = 5_000;

    /// <summary>The timeout of commits that have no explicit timeout, including those on close.</summary>
    public int CommitTimeoutMs { get; init; } = 30_000;
}

/// <summary>group.protocol: the rebalance protocol of a group.</summary>
public enum GroupProtocol
{
    /// <summary>All members rejoin for a rebalance, and one of them computes the assignment.</summary>
    Classic,

    /// <summary>
    /// The coordinator computes the assignment, without a group-wide barrier (KIP-848; Kafka 4.0).
    /// </summary>
    Consumer,
}

/// <summary>auto.offset.reset: selects the start position if there is no valid committed offset.</summary>
public enum OffsetReset
{
    /// <summary>Start after the newest record.</summary>
    Latest,

    /// <summary>Start at the log start offset.</summary>
    Earliest,

    /// <summary>
    /// Start at the first record that is no older than <see cref="GroupOptions.OffsetResetAgeMs"/>, or else
    /// after the newest record (KIP-1106).
    /// </summary>
    ByDuration,

    /// <summary>Do not reset. A poll returns OFFSET_OUT_OF_RANGE, and fetching stops until a seek.</summary>
    None,
}
