namespace Testbed.Node.Settings;

/// <summary>The settings of one share group.</summary>
internal sealed class ShareOverrideDeclarations(SettingList list)
{
    public Setting<int> AssignmentIntervalMs { get; } = list
        .Int("share.assignment.interval.ms", 1_000).AtLeast(0)
        .Inherits("group.share.assignment.interval.ms")
        .Text("Shortest time between two computations of this share group's assignment, in "
            + "milliseconds.");

    public Setting<string?> AutoOffsetReset { get; } = list
        .String("share.auto.offset.reset", "latest")
        .Text("Where this share group starts without an offset: earliest, latest, or "
            + "by_duration:DURATION for records of that age, such as by_duration:PT1H.");

    public Setting<bool> DeadLetterCopyRecord { get; } = list
        .Boolean("errors.deadletterqueue.copy.record.enable", false).SinceKafka44()
        .Text("Copies the key and the value of a record into its dead letter, which otherwise has only "
            + "headers.");

    public Setting<string?> DeadLetterTopic { get; } = list
        .String("errors.deadletterqueue.topic.name", "").SinceKafka44()
        .Text("The topic for the records that this share group rejects or that reach its delivery limit. "
            + "Empty means none. Needs share.version=2.");

    public Setting<int> DeliveryCountLimit { get; } = list
        .Int("share.delivery.count.limit", 5).AtLeast(2).Inherits("group.share.delivery.count.limit")
        .Text("How often a record is delivered to this share group before it is given up.");

    public Setting<int> HeartbeatIntervalMs { get; } = list
        .Int("share.heartbeat.interval.ms", 5_000).AtLeast(1)
        .Inherits("group.share.heartbeat.interval.ms")
        .Text("Time between two heartbeats of a member of this share group, in milliseconds.");

    public Setting<string?> IsolationLevel { get; } = list
        .String("share.isolation.level", "read_uncommitted").Allows("read_committed|read_uncommitted")
        .Text("Whether this share group gets records of aborted and open transactions "
            + "(read_uncommitted) or not (read_committed).");

    public Setting<int> PartitionMaxRecordLocks { get; } = list
        .Int("share.partition.max.record.locks", 2_000).AtLeast(100)
        .Inherits("group.share.partition.max.record.locks")
        .Text("Most records of one partition that the members of this share group can have acquired at "
            + "a time.");

    public Setting<int> RecordLockDurationMs { get; } = list
        .Int("share.record.lock.duration.ms", 30_000).AtLeast(1_000)
        .Inherits("group.share.record.lock.duration.ms")
        .Text("How long a member of this share group can work on a record before others get it, in "
            + "milliseconds.");

    public Setting<bool> RenewAcknowledgeEnable { get; } = list
        .Boolean("share.renew.acknowledge.enable", true)
        .Text("Allows members of this share group to extend the time that they work on a record.");

    public Setting<int> SessionTimeoutMs { get; } = list
        .Int("share.session.timeout.ms", 45_000).AtLeast(1).Inherits("group.share.session.timeout.ms")
        .Text("A member of this share group that sends no heartbeat for this time, in milliseconds, is "
            + "removed.");
}
