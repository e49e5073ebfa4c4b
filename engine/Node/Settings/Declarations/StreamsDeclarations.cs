namespace Testbed.Node.Settings;

/// <summary>A node's settings for streams groups.</summary>
internal sealed class StreamsDeclarations(SettingList list)
{
    public Setting<int> AssignmentIntervalMs { get; } = list
        .Int("group.streams.assignment.interval.ms", 1_000).AtLeast(0).Dynamic()
        .Text("Shortest time between two computations of a streams group's assignment, in milliseconds.");

    public Setting<int> HeartbeatIntervalMs { get; } = list
        .Int("group.streams.heartbeat.interval.ms", 5_000).AtLeast(1)
        .Text("Time between two heartbeats of a member of a streams group, in milliseconds.");

    public Setting<int> InitialRebalanceDelayMs { get; } = list
        .Int("group.streams.initial.rebalance.delay.ms", 3_000).AtLeast(0)
        .Text("How long the first assignment of an empty streams group waits for more members, in "
            + "milliseconds.");

    public Setting<int> MaxAssignmentIntervalMs { get; } = list
        .Int("group.streams.max.assignment.interval.ms", 15_000).AtLeast(0)
        .Text("Largest streams.assignment.interval.ms that a group can have.");

    public Setting<int> MaxHeartbeatIntervalMs { get; } = list
        .Int("group.streams.max.heartbeat.interval.ms", 15_000).AtLeast(1)
        .Text("Largest streams.heartbeat.interval.ms that a group can have.");

    public Setting<int> MaxSessionTimeoutMs { get; } = list
        .Int("group.streams.max.session.timeout.ms", 60_000).AtLeast(1)
        .Text("Largest streams.session.timeout.ms that a group can have.");

    public Setting<int> MaxSize { get; } = list
        .Int("group.streams.max.size", int.MaxValue).AtLeast(1)
        .Text("Most members of one streams group.");

    public Setting<int> MaxStandbyReplicas { get; } = list
        .Int("group.streams.max.standby.replicas", 2).AtLeast(0)
        .Text("Largest streams.num.standby.replicas that a group can have.");

    public Setting<int> MinAssignmentIntervalMs { get; } = list
        .Int("group.streams.min.assignment.interval.ms", 0).AtLeast(0)
        .Text("Smallest streams.assignment.interval.ms that a group can have.");

    public Setting<int> MinHeartbeatIntervalMs { get; } = list
        .Int("group.streams.min.heartbeat.interval.ms", 5_000).AtLeast(1)
        .Text("Smallest streams.heartbeat.interval.ms that a group can have.");

    public Setting<int> MinSessionTimeoutMs { get; } = list
        .Int("group.streams.min.session.timeout.ms", 45_000).AtLeast(1)
        .Text("Smallest streams.session.timeout.ms that a group can have.");

    public Setting<int> NumStandbyReplicas { get; } = list
        .Int("group.streams.num.standby.replicas", 0).AtLeast(0)
        .Text("Number of standby copies of each state store in a streams group.");

    public Setting<string[]> RackAwareTags { get; } = list
        .List("group.streams.rack.aware.assignment.tags", "").SinceKafka44()
        .Text("Default of streams.rack.aware.assignment.tags for groups.");

    public Setting<int> SessionTimeoutMs { get; } = list
        .Int("group.streams.session.timeout.ms", 45_000).AtLeast(1)
        .Text("A member of a streams group that sends no heartbeat for this time, in milliseconds, is "
            + "removed.");
}
