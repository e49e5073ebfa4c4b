using System.Collections.Generic;
using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>The active controller's in-memory heartbeat state for one broker.</summary>
/// <param name="LastContact">The time of the last heartbeat or registration.</param>
/// <param name="AppliedOffset">The last metadata offset that the broker has applied; initially None.</param>
/// <param name="RegisteredAt">
/// The offset of the registration record. The broker stays fenced until it has applied that record.
/// </param>
internal sealed record BrokerSession(Instant LastContact, Offset AppliedOffset, Offset RegisteredAt)
{
    /// <summary>
    /// True if the broker is registered but has not contacted this controller yet. The broker and its disks
    /// may no longer exist.
    /// </summary>
    public bool IsUnheard { get; init; }

    /// <summary>
    /// In a controlled shutdown, the offset at which the broker lost its last leadership. Brokers that have
    /// not applied this offset may still treat it as a leader.
    /// </summary>
    public Offset RelievedAt { get; init; } = Offset.None;

    /// <summary>
    /// The previous incarnation's broker epoch if it lost no records; otherwise -1. If this incarnation
    /// crashes before saving its own epoch, the next incarnation reports this value again as
    /// PreviousBrokerEpoch. That registration also counts as clean. The first heartbeat ends this, because
    /// only an old copy of the disk can report the value afterwards.
    /// </summary>
    public long Follows { get; init; } = -1;

    /// <summary>The number of heartbeats in this session that this controller has received.</summary>
    internal long HeartbeatCount { get; init; }

    /// <summary>The log directories that refused records at the last heartbeat.</summary>
    internal IReadOnlyList<Uuid> FullDirectories { get; init; } = [];

    /// <summary>The log directories that had less than twice their reserve at the last heartbeat.</summary>
    internal IReadOnlyList<Uuid> ScarceDirectories { get; init; } = [];

    /// <summary>The logs of partitions without a leader that the last heartbeat has described.</summary>
    internal IReadOnlyDictionary<(Uuid Topic, int Index), ReportedLog>? Logs { get; init; }

    internal IReadOnlyCollection<(Uuid Topic, int Index)> DamagedLogs { get; init; } = [];

    internal bool RefusesLeadership { get; init; }

    /// <summary>The topics in which a leader may be the only replica with an acknowledged record.</summary>
    internal IReadOnlyList<Uuid> EarlyAckTopics { get; init; } = [];

    internal bool HasStoppedEarlyAcks { get; init; }

    /// <summary>True if the heartbeats show that the broker cannot describe its logs.</summary>
    internal bool OmitsLogs { get; init; }
}
