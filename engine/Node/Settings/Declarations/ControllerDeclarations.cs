namespace Testbed.Node.Settings;

/// <summary>A node's settings for the metadata quorum and its decisions.</summary>
internal sealed class ControllerDeclarations(SettingList list)
{
    public Setting<bool> AutoCreateTopicsEnable { get; } = list.Boolean("auto.create.topics.enable", true)
        .Text("Creates a missing topic when a client asks for its metadata and allows the creation.");

    public Setting<bool> AutoLeaderRebalanceEnable { get; } = list
        .Boolean("auto.leader.rebalance.enable", true)
        .Text("Regularly moves leadership back to the preferred replica, which is the first of each "
            + "partition.");

    public Setting<int> BrokerHeartbeatIntervalMs { get; } = list.Int("broker.heartbeat.interval.ms", 2_000)
        .Text("Time between two heartbeats of a broker to the controller, in milliseconds.");

    public Setting<int> BrokerSessionTimeoutMs { get; } = list.Int("broker.session.timeout.ms", 9_000)
        .Text("The controller fences a broker that sends no heartbeat for this time, in milliseconds.");

    public Setting<string[]> ListenerNames { get; } = list.List("controller.listener.names")
        .Text("Names of the listeners that controllers use. Brokers connect to the first.");

    public Setting<bool> NetworkIsPrivate { get; } = list.Boolean("controller.network.is.private", false)
        .Text("Allows a controller listener without a login although clients must log in, because only the "
            + "nodes can reach it.");

    public Setting<string[]> QuorumBootstrapServers { get; } = list
        .List("controller.quorum.bootstrap.servers", "")
        .Text("Addresses, as HOST:PORT, at which this node finds the controllers.");

    public Setting<int> QuorumElectionBackoffMaxMs { get; } = list
        .Int("controller.quorum.election.backoff.max.ms", 1_000).AtLeast(0)
        .Text("Longest random pause, in milliseconds, before a controller starts another election.");

    public Setting<int> QuorumElectionTimeoutMs { get; } = list
        .Int("controller.quorum.election.timeout.ms", 1_000).AtLeast(0)
        .Text("Time without enough votes, in milliseconds, after which a candidate starts another election.");

    public Setting<int> QuorumFetchTimeoutMs { get; } = list.Int("controller.quorum.fetch.timeout.ms", 2_000)
        .AtLeast(0)
        .Text("A controller that gets no response from the leader for this time, in milliseconds, starts an "
            + "election.");

    public Setting<int> QuorumRequestTimeoutMs { get; } = list
        .Int("controller.quorum.request.timeout.ms", 2_000).AtLeast(0)
        .Text("Time after which a request between controllers fails, in milliseconds.");

    public Setting<int> QuorumRetryBackoffMs { get; } = list.Int("controller.quorum.retry.backoff.ms", 20)
        .AtLeast(0)
        .Text("Pause before a request between controllers is repeated, in milliseconds.");

    public Setting<string[]> QuorumVoters { get; } = list.List("controller.quorum.voters", "")
        .Text("All controllers that vote, as ID@HOST:PORT. Must be the same on every node.");

    public Setting<int> QuotaWindowNum { get; } = list.Int("controller.quota.window.num", 11).AtLeast(1)
        .Text("Number of time windows over which changes of topics are measured for quotas.");

    public Setting<int> QuotaWindowSizeSeconds { get; } = list.Int("controller.quota.window.size.seconds", 1)
        .AtLeast(1)
        .Text("Length of each window, in seconds, for measuring changes of topics.");

    public Setting<int> DefaultReplicationFactor { get; } = list.Int("default.replication.factor", 1)
        .Text("Number of replicas of a topic that is created without one. If the controllers do not set it, "
            + "the number of brokers applies, up to 3.");

    public Setting<bool> DeleteTopicEnable { get; } = list.Boolean("delete.topic.enable", true)
        .Text("Allows clients to delete topics.");

    public Setting<string[]> UnprotectedTopics { get; } = list.List("internal.topics.unprotected", "")
        .Allows("__consumer_offsets|__transaction_state|__share_group_state|_schemas|").Dynamic()
        .Text("The brokers' own topics that clients may delete or configure freely. For _schemas, it also "
            + "lets them write.");

    public Setting<long> LeaderImbalanceCheckIntervalSeconds { get; } = list
        .Long("leader.imbalance.check.interval.seconds", 300).AtLeast(1)
        .Text("Time between two checks whether preferred replicas lead their partitions, in seconds.");

    public Setting<long> MetadataLogMaxRecordBytesBetweenSnapshots { get; } = list
        .Long("metadata.log.max.record.bytes.between.snapshots", 20_971_520).AtLeast(1)
        .Text("Bytes of new metadata records after which a snapshot is written.");

    public Setting<long> MetadataLogMaxSnapshotIntervalMs { get; } = list
        .Long("metadata.log.max.snapshot.interval.ms", 3_600_000).AtLeast(0)
        .Text("Longest time between two snapshots while there are new metadata records, in milliseconds. 0 "
            + "is without a limit.");

    public Setting<int> NumPartitions { get; } = list.Int("num.partitions", 1).AtLeast(1)
        .Text("Number of partitions of a topic that is created without one.");
    public Setting<bool> DemotionEnable { get; } = list.Boolean("broker.demotion.enable", true)
        .Text("Lets the controller take the leaderships from a broker that is stalled or much slower than "
            + "the "
            + "others.");

    public Setting<bool> LeadershipCordoned { get; } = list.Boolean("leadership.cordoned", false).Dynamic()
        .Text("Makes this broker lead only the partitions that have no other replica in sync.");

    public Setting<bool> ControlledShutdownEnable { get; } = list.Boolean("controlled.shutdown.enable", true)
        .Text("Moves leadership to other brokers before this broker stops.");
    public Setting<bool> QuorumAutoJoinEnable { get; } = list
        .Boolean("controller.quorum.auto.join.enable", false)
        .Text("Lets a controller of a dynamic quorum add itself to the voters, also after its disk was "
            + "replaced. A removed controller joins again only at its next start.");
    public Setting<string?> MetadataLogDir { get; } = list.String("metadata.log.dir")
        .Text("Directory for the metadata log. Without it the first log directory is used.");
    public Setting<long> MetadataMaxRetentionBytes { get; } = list
        .Long("metadata.max.retention.bytes", 104_857_600)
        .Text("Bytes of the metadata log and its snapshots above which the oldest are deleted. If neither "
            + "this nor metadata.max.retention.ms is set, only two snapshots stay.");
    public Setting<long> MetadataMaxRetentionMs { get; } = list.Long("metadata.max.retention.ms", 604_800_000)
        .Text("Age above which snapshots of the metadata and the records after them are deleted, in "
            + "milliseconds. The last two snapshots always stay.");
}
