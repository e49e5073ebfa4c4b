namespace Testbed.Node.Settings;

/// <summary>Kafka's settings of coordinators that Testbed validates but does not use.</summary>
internal static class IgnoredCoordinatorSettings
{
    public static void OfNodes(SettingList list)
    {
        ShareGroups(list);
        ShareCoordinator(list);
        OtherCoordinators(list);
    }

    public static void OfGroups(SettingList list)
    {
        list.Int("share.assignment.interval.ms", 1_000).AtLeast(0)
            .Inherits("group.share.assignment.interval.ms")
            .Text("Shortest time between two computations of this share group's assignment, in "
                + "milliseconds.");
        list.String("share.auto.offset.reset", "latest")
            .Text("Where this share group starts without an offset: earliest, latest, or "
                + "by_duration:DURATION for records of that age, such as by_duration:PT1H.");
        list.Int("share.delivery.count.limit", 5).AtLeast(2).Inherits("group.share.delivery.count.limit")
            .Text("How often a record is delivered to this share group before it is given up.");
        list.Int("share.heartbeat.interval.ms", 5_000).AtLeast(1)
            .Inherits("group.share.heartbeat.interval.ms")
            .Text("Time between two heartbeats of a member of this share group, in milliseconds.");
        list.String("share.isolation.level", "read_uncommitted").Allows("read_committed|read_uncommitted")
            .Text("Whether this share group gets records of aborted and open transactions "
                + "(read_uncommitted) or not (read_committed).");
        list.Int("share.partition.max.record.locks", 2_000).AtLeast(100)
            .Inherits("group.share.partition.max.record.locks")
            .Text("Most records of one partition that the members of this share group can have acquired at "
                + "a time.");
        list.Int("share.record.lock.duration.ms", 30_000).AtLeast(1_000)
            .Inherits("group.share.record.lock.duration.ms")
            .Text("How long a member of this share group can work on a record before others get it, in "
                + "milliseconds.");
        list.Boolean("share.renew.acknowledge.enable", true)
            .Text("Allows members of this share group to extend the time that they work on a record.");
        list.Int("share.session.timeout.ms", 45_000).AtLeast(1).Inherits("group.share.session.timeout.ms")
            .Text("A member of this share group that sends no heartbeat for this time, in milliseconds, is "
                + "removed.");
    }

    private static void ShareGroups(SettingList list)
    {
        list.Int("group.share.assignment.interval.ms", 1_000).AtLeast(0).Dynamic()
            .Text("Shortest time between two computations of a share group's assignment, in milliseconds.");
        list.List("group.share.assignors", "simple")
            .Text("Assignors that share groups can use.");
        list.Int("group.share.delivery.count.limit", 5).Between(2, 10)
            .Text("How often a record is delivered to a share group before it is given up.");
        list.Int("group.share.heartbeat.interval.ms", 5_000).AtLeast(1)
            .Text("Time between two heartbeats of a member of a share group, in milliseconds.");
        list.Int("group.share.max.assignment.interval.ms", 15_000).AtLeast(0)
            .Text("Largest share.assignment.interval.ms that a group can have.");
        list.Int("group.share.max.delivery.count.limit", 10).Between(5, 25)
            .Text("Largest share.delivery.count.limit that a group can have.");
        list.Int("group.share.max.heartbeat.interval.ms", 15_000).AtLeast(1)
            .Text("Largest share.heartbeat.interval.ms that a group can have.");
        list.Int("group.share.max.partition.max.record.locks", 4_000).Between(2_000, 10_000)
            .Text("Largest share.partition.max.record.locks that a group can have.");
        list.Int("group.share.max.record.lock.duration.ms", 60_000).Between(30_000, 3_600_000)
            .Text("Largest share.record.lock.duration.ms that a group can have.");
        list.Int("group.share.max.session.timeout.ms", 60_000).AtLeast(1)
            .Text("Largest share.session.timeout.ms that a group can have.");
        list.Int("group.share.max.share.sessions", 2_000).AtLeast(1)
            .Text("Most share sessions on one broker.");
        list.Int("group.share.max.size", 200).Between(1, 1_000)
            .Text("Most members of one share group.");
        list.Int("group.share.min.assignment.interval.ms", 0).AtLeast(0)
            .Text("Smallest share.assignment.interval.ms that a group can have.");
        list.Int("group.share.min.delivery.count.limit", 2).Between(2, 5)
            .Text("Smallest share.delivery.count.limit that a group can have.");
        list.Int("group.share.min.heartbeat.interval.ms", 5_000).AtLeast(1)
            .Text("Smallest share.heartbeat.interval.ms that a group can have.");
        list.Int("group.share.min.partition.max.record.locks", 100).Between(100, 2_000)
            .Text("Smallest share.partition.max.record.locks that a group can have.");
        list.Int("group.share.min.record.lock.duration.ms", 15_000).Between(1_000, 30_000)
            .Text("Smallest share.record.lock.duration.ms that a group can have.");
        list.Int("group.share.min.session.timeout.ms", 45_000).AtLeast(1)
            .Text("Smallest share.session.timeout.ms that a group can have.");
        list.Int("group.share.partition.max.record.locks", 2_000).Between(100, 10_000)
            .Text("Most records of one partition that the members of a share group can have acquired at a "
                + "time.");
        list.Int("group.share.record.lock.duration.ms", 30_000).Between(1_000, 3_600_000)
            .Text("How long a member of a share group can work on a record before others get it, in "
                + "milliseconds.");
        list.Int("group.share.session.timeout.ms", 45_000).AtLeast(1)
            .Text("A member of a share group that sends no heartbeat for this time, in milliseconds, is "
                + "removed.");
    }

    private static void ShareCoordinator(SettingList list)
    {
        list.Int("share.coordinator.append.linger.ms", -1).AtLeast(-1)
            .Text("How long the share coordinator collects records before it writes them, in milliseconds. "
                + "-1 adapts to the load.");
        list.Int("share.coordinator.cached.buffer.max.bytes", 1_048_588).AtLeast(524_288).Dynamic()
            .Text("Largest write buffer that the share coordinator keeps for reuse.");
        list.Int("share.coordinator.load.buffer.size", 5_242_880).AtLeast(1)
            .Text("Bytes that are read at a time when the share coordinator loads its state.");
        list.Int("share.coordinator.snapshot.update.records.per.snapshot", 500).Between(0, 500)
            .Text("Number of changes of a share group's state between two snapshots of it.");
        list.Int("share.coordinator.state.topic.compression.codec", 0)
            .Text("Codec in which __share_group_state is written, as a number. 0 is none.");
        list.Short("share.coordinator.state.topic.min.isr", 2).AtLeast(1)
            .Text("Value of min.insync.replicas of __share_group_state.");
        list.Int("share.coordinator.state.topic.num.partitions", 50).AtLeast(1)
            .Text("Number of partitions of __share_group_state. Counts only when the topic is created.");
        list.Short("share.coordinator.state.topic.replication.factor", 3).AtLeast(1)
            .Text("Number of replicas of __share_group_state. Counts only when the topic is created.");
        list.Int("share.coordinator.state.topic.segment.bytes", 104_857_600).AtLeast(1)
            .Text("Size of a segment of __share_group_state, in bytes.");
        list.Int("share.coordinator.threads", 1).AtLeast(1)
            .Text("Number of threads of the share coordinator.");
        list.Int("share.coordinator.write.timeout.ms", 5_000).AtLeast(1)
            .Text("Time after which a write of the share coordinator fails if too few replicas have it, in "
                + "milliseconds.");
        list.Int("share.fetch.purgatory.purge.interval.requests", 1_000)
            .Text("Number of finished share fetches that are kept before they are cleaned up.");
    }

    private static void OtherCoordinators(SettingList list)
    {
        list.Int("group.coordinator.append.linger.ms", -1).AtLeast(-1)
            .Text("How long the group coordinator collects records before it writes them, in milliseconds. "
                + "-1 adapts to the load.");
        list.Int("group.coordinator.background.threads", 2).AtLeast(1)
            .Text("Number of threads for background work of the group coordinator.");
        list.Int("group.coordinator.cached.buffer.max.bytes", 1_048_588).AtLeast(524_288).Dynamic()
            .Text("Largest write buffer that the group coordinator keeps for reuse.");
        list.Int("group.coordinator.threads", 4).AtLeast(1)
            .Text("Number of threads of the group coordinator.");
        list.Int("offsets.load.buffer.size", 5_242_880).AtLeast(1)
            .Text("Bytes that are read at a time when the coordinator loads groups and offsets.");
        list.Int("offsets.topic.compression.codec", 0)
            .Text("Codec in which __consumer_offsets is written, as a number. 0 is none.");
        list.Int("transaction.state.log.load.buffer.size", 5_242_880).AtLeast(1)
            .Text("Bytes that are read at a time when the coordinator loads transactions.");
        list.Boolean("transaction.two.phase.commit.enable", false)
            .Text("Allows transactions that take part in a two-phase commit and never time out.");
    }
}
