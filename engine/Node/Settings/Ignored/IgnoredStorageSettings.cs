namespace Testbed.Node.Settings;

/// <summary>Kafka's settings of storage that Testbed validates but does not use.</summary>
internal static class IgnoredStorageSettings
{
    public static void OfNodes(SettingList list)
    {
        RemoteLogs(list);
        LocalLogs(list);
    }

    private static void RemoteLogs(SettingList list)
    {
        list.Boolean("follower.fetch.last.tiered.offset.enable", false).Dynamic()
            .Text("Lets a new follower start after the records that are on remote storage.");
        list.Int("remote.fetch.max.wait.ms", 500).AtLeast(1).Dynamic()
            .Text("Longest time that a fetch waits for remote storage, in milliseconds.");
        list.Long("remote.list.offsets.request.timeout.ms", 30_000).AtLeast(1).Dynamic()
            .Text("Longest time that a search for an offset waits for remote storage, in milliseconds.");
        list.Long("remote.log.index.file.cache.total.size.bytes", 1_073_741_824).AtLeast(1).Dynamic()
            .Text("Space on local disks for indexes from remote storage, in bytes.");
        list.Int("remote.log.manager.copy.quota.window.num", 11).AtLeast(1)
            .Text("Number of time windows over which copying to remote storage is measured.");
        list.Int("remote.log.manager.copy.quota.window.size.seconds", 1).AtLeast(1)
            .Text("Length of each window, in seconds, for measuring copies to remote storage.");
        list.Int("remote.log.manager.expiration.thread.pool.size", 10).AtLeast(1).Dynamic()
            .Text("Number of threads that delete expired segments from remote storage.");
        list.Int("remote.log.manager.fetch.quota.window.num", 11).AtLeast(1)
            .Text("Number of time windows over which reading from remote storage is measured.");
        list.Int("remote.log.manager.fetch.quota.window.size.seconds", 1).AtLeast(1)
            .Text("Length of each window, in seconds, for measuring reads from remote storage.");
        list.Int("remote.log.manager.follower.thread.pool.size", 2).AtLeast(1).Dynamic()
            .Text("Number of threads that do the work of followers for remote storage.");
        list.Int("remote.log.manager.thread.pool.size", 2).AtLeast(1)
            .Text("Number of threads that plan the work on remote storage.");
        list.Int("remote.log.metadata.custom.metadata.max.bytes", 128).AtLeast(0)
            .Text("Most bytes of its own that the plugin for remote storage can add to the metadata of a "
                + "segment.");
        list.String("remote.log.metadata.manager.class.name")
            .Text("Class that keeps the list of segments on remote storage.");
        list.String("remote.log.metadata.manager.class.path")
            .Text("Where the class of remote.log.metadata.manager.class.name is loaded from.");
        list.String("remote.log.metadata.manager.impl.prefix", "rlmm.config.")
            .Text("Settings that begin with this prefix are passed to the class of "
                + "remote.log.metadata.manager.class.name.");
        list.String("remote.log.metadata.manager.listener.name")
            .Text("Name of the listener through which the list of segments on remote storage is read and "
                + "written.");
        list.Int("remote.log.reader.max.pending.tasks", 100).AtLeast(1)
            .Text("Most reads from remote storage that wait for a thread.");
        list.Int("remote.log.reader.threads", 10).AtLeast(1).Dynamic()
            .Text("Number of threads that read from remote storage.");
        list.String("remote.log.storage.manager.class.name")
            .Text("Class that reads and writes remote storage.");
        list.String("remote.log.storage.manager.class.path")
            .Text("Where the class of remote.log.storage.manager.class.name is loaded from.");
        list.String("remote.log.storage.manager.impl.prefix", "rsm.config.")
            .Text("Settings that begin with this prefix are passed to the class of "
                + "remote.log.storage.manager.class.name.");
        list.Boolean("remote.log.storage.system.enable", false)
            .Text("Allows topics to keep old records on remote storage.");
    }

    private static void LocalLogs(SettingList list)
    {
        list.Int("alter.log.dirs.replication.quota.window.num", 11).AtLeast(1)
            .Text("Number of time windows over which the rate of moves between log directories is measured.");
        list.Int("alter.log.dirs.replication.quota.window.size.seconds", 1).AtLeast(1)
            .Text("Length of each window, in seconds, for measuring moves between log directories.");
        list.Double("log.cleaner.io.buffer.load.factor", 0.9).Dynamic()
            .Text("Share of the memory for keys that the log cleaner fills.");
        list.Int("log.cleaner.io.buffer.size", 524_288).AtLeast(0).Dynamic()
            .Text("Memory for reading and writing in the log cleaner, in bytes, over all its threads.");
        list.Long("log.dir.failure.timeout.ms", 30_000).AtLeast(1)
            .Text("A broker that cannot tell the controller of a failed log directory within this time, in "
                + "milliseconds, stops.");
        list.Int("metadata.log.segment.bytes", 1_073_741_824).AtLeast(8_388_608)
            .Text("Size at which a segment of the metadata log is full, in bytes.");
        list.Long("metadata.log.segment.ms", 604_800_000)
            .Text("Time after which a new segment of the metadata log begins, in milliseconds.");
        list.Int("metadata.max.idle.interval.ms", 500).AtLeast(0)
            .Text("The leading controller writes an empty record when there was none for this time, in "
                + "milliseconds. 0 is never.");
        list.Int("num.recovery.threads.per.data.dir", 2).AtLeast(1).Dynamic()
            .Text("Number of threads for each log directory that open logs at the start and flush them at "
                + "the end.");
        list.Int("num.replica.alter.log.dirs.threads")
            .Text("Number of threads that move replicas between log directories.");
        list.Int("num.replica.fetchers", 1).AtLeast(1).Dynamic()
            .Text("Number of threads that copy records from each other broker.");
        list.Int("replica.socket.receive.buffer.bytes", 65_536)
            .Text("Size of the receive buffer of connections to leaders, in bytes.");
        list.Int("replication.quota.window.num", 11).AtLeast(1)
            .Text("Number of time windows over which copying between brokers is measured.");
        list.Int("replication.quota.window.size.seconds", 1).AtLeast(1)
            .Text("Length of each window, in seconds, for measuring copies between brokers.");
    }
}
