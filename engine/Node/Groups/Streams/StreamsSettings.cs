using Testbed.Node.Settings;

namespace Testbed.Node.Groups;

/// <summary>The streams.* settings that are in force for one group.</summary>
internal readonly struct StreamsSettings(GroupSettings settings)
{
    public const string Assignor = "sticky";

    // Kafka's defaults. Its settings for them are internal, because it assigns no warm-up tasks either.
    public const int TaskOffsetIntervalMs = 60_000;
    public const long AcceptableRecoveryLag = 10_000;

    public int SessionTimeoutMs => settings.Chosen(
        Own.SessionTimeoutMs, All.SessionTimeoutMs, All.MinSessionTimeoutMs, All.MaxSessionTimeoutMs);

    public int HeartbeatIntervalMs => settings.Chosen(
        Own.HeartbeatIntervalMs, All.HeartbeatIntervalMs,
        All.MinHeartbeatIntervalMs, All.MaxHeartbeatIntervalMs);

    public int AssignmentIntervalMs => settings.Chosen(
        Own.AssignmentIntervalMs, All.AssignmentIntervalMs,
        All.MinAssignmentIntervalMs, All.MaxAssignmentIntervalMs);

    public int InitialDelayMs =>
        settings.Get(Own.InitialRebalanceDelayMs, settings.Broker.Get(All.InitialRebalanceDelayMs));

    public int StandbyReplicas => settings.Get(Own.NumStandbyReplicas, usual: -1) is >= 0 and var own
        ? int.Min(own, settings.Broker.Get(All.MaxStandbyReplicas))
        : settings.Broker.Get(All.NumStandbyReplicas);

    public string[] RequiredTags => settings.Get(Own.RackAwareTags, settings.Broker.Get(All.RackAwareTags));

    public int MembersMax => settings.Broker.Get(All.MaxSize);

    private static StreamsOverrideDeclarations Own => Setting.StreamsOverride;

    private static StreamsDeclarations All => Setting.Streams;
}
