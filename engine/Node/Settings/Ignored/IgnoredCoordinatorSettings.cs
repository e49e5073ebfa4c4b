namespace Testbed.Node.Settings;

/// <summary>Kafka's settings of coordinators that Testbed validates but does not use.</summary>
internal static class IgnoredCoordinatorSettings
{
    public static void OfNodes(SettingList list)
    {
        ShareGroups(list);
        OtherCoordinators(list);
    }

    private static void ShareGroups(SettingList list)
    {
        list.List("group.share.assignors", "simple")
            .Text("Assignors that share groups can use.");
        list.Int("share.coordinator.append.linger.ms", -1).AtLeast(-1)
            .Text("How long the share coordinator collects records before it writes them, in milliseconds. "
                + "-1 adapts to the load.");
        list.Int("share.coordinator.cached.buffer.max.bytes", 1_048_588).AtLeast(524_288).Dynamic()
            .Text("Largest write buffer that the share coordinator keeps for reuse.");
        list.Int("share.coordinator.load.buffer.size", 5_242_880).AtLeast(1)
            .Text("Bytes that are read at a time when the share coordinator loads its state.");
        list.Int("share.coordinator.state.topic.compression.codec", 0)
            .Text("Codec in which __share_group_state is written, as a number. 0 is none.");
        list.Int("share.coordinator.threads", 1).AtLeast(1)
            .Text("Number of threads of the share coordinator.");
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
        list.List("group.streams.assignors", "sticky").SinceKafka44()
            .Text("Assignors that streams groups can use.");
        list.Class("group.streams.topology.description.plugin.class").SinceKafka44()
            .Text("Java class that stores the topology descriptions of streams groups.");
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
