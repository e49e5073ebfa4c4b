namespace Testbed.Node.Settings;

/// <summary>The settings of one streams group.</summary>
internal sealed class StreamsOverrideDeclarations(SettingList list)
{
    public Setting<int> AssignmentIntervalMs { get; } = list
        .Int("streams.assignment.interval.ms", 1_000).AtLeast(0)
        .Inherits("group.streams.assignment.interval.ms")
        .Text("Shortest time between two computations of this streams group's assignment, in "
            + "milliseconds.");

    public Setting<string?> AssignorName { get; } = list
        .String("streams.assignor.name").Allows("sticky").SinceKafka44()
        .Text("Assignor of this streams group's tasks.");

    public Setting<int> HeartbeatIntervalMs { get; } = list
        .Int("streams.heartbeat.interval.ms", 5_000).AtLeast(1)
        .Inherits("group.streams.heartbeat.interval.ms")
        .Text("Time between two heartbeats of a member of this streams group, in milliseconds.");

    public Setting<int> InitialRebalanceDelayMs { get; } = list
        .Int("streams.initial.rebalance.delay.ms", 3_000).AtLeast(0)
        .Inherits("group.streams.initial.rebalance.delay.ms")
        .Text("How long the first assignment of this streams group waits for more members, in "
            + "milliseconds.");

    public Setting<int> NumStandbyReplicas { get; } = list
        .Int("streams.num.standby.replicas", 0).AtLeast(0).Inherits("group.streams.num.standby.replicas")
        .Text("Number of standby copies of each state store in this streams group.");

    public Setting<string[]> RackAwareTags { get; } = list
        .List("streams.rack.aware.assignment.tags", "").Inherits("group.streams.rack.aware.assignment.tags")
        .SinceKafka44()
        .Text("Client tags whose absence is reported to a member. As in Kafka, the sticky assignor does not "
            + "place tasks by them.");

    public Setting<int> SessionTimeoutMs { get; } = list
        .Int("streams.session.timeout.ms", 45_000).AtLeast(1).Inherits("group.streams.session.timeout.ms")
        .Text("A member of this streams group that sends no heartbeat for this time, in milliseconds, "
            + "is removed.");
}
