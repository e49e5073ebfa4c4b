using System.Collections.Immutable;
using Testbed.Sim.Faults;

namespace Testbed.Sim.Plans;

/// <summary>Lists the features of generated plans, in the order in which they are added.</summary>
internal static class PlanFeatures
{
    public const string Damage = "damage";
    public const string AsShipped = "as-shipped";
    public const string Paced = "paced";
    public const string EventBudget = "event-budget";
    public const string Shards = "shards";
    public const string SpoiledSegments = "spoiled-segments";
    public const int ShardsMax = 4;

    private const long EventsMax = 150_000;

    public static ImmutableArray<PlanFeature> All { get; } =
    [
        new("strict", OneIn: 1, static (plan, _) => plan with { IsStrict = true },
            "Oracles judge each response and decision. See docs/internals/checks.md#strict-plans."),
        new(Paced, OneIn: 4, PacedDraw.Begin,
            "The plan judges timing. See docs/internals/checks.md#in-paced-plans."),
        new(Damage, OneIn: 8, FaultSchedule.AddDamage,
            "Faults destroy synced data."),

        // The shape of the cluster, and its operators
        new(AsShipped, OneIn: 8, DefaultsDraw.AsShipped,
            "At least three brokers have no settings but their racks, and topics have the default "
            + "durability.")
        {
            BrokersMin = DefaultsDraw.BrokersMin,
        },
        new("default-durability", OneIn: 5, DefaultsDraw.DefaultDurability,
            "At least three brokers have `min.insync.replicas=2` and `log.durability=replicated`.")
        {
            BrokersMin = DefaultsDraw.BrokersMin,
        },
        new("more-voters", OneIn: 4, ClusterFeatures.MoreVoters,
            "The cluster has up to five controllers."),
        new("changing-voters", OneIn: 4, ClusterFeatures.ChangingVoters,
            "Adds a `quorum-admin`, mostly a dynamic quorum with observers, and a leader that is cut "
            + "off in a change.")
        {
            Marks = [new("client.voter-added", 500), new("client.voter-removed", 500)],
        },
        new("operator", OneIn: 4, ClusterFeatures.Operator,
            "Adds a `cluster-admin`, and sometimes an old `metadata.version` or a dead disk.")
        {
            Marks = [new("client.broker-unregistered", 1_000), new("replica-throttled", 1_000)],
        },
        new("throttled-topic", OneIn: 3, ClusterFeatures.ThrottledTopic,
            "Replicas are throttled, and a broker catches up in small fetches."),
        new("lagging-followers", OneIn: 3, ClusterFeatures.LaggingFollowers,
            "`replica.lag.time.max.ms` is short, and links stall for about that time.")
        {
            Marks = [new("follower-lagged", 1_000)],
        },
        new("overlapping-outages", OneIn: 3, ClusterFeatures.OverlappingOutages,
            "Brokers stop in turn, so that elections need the ELR or are unclean."),
        new("long-outage", OneIn: 8, ClusterFeatures.LongOutage,
            "A controller is cut off for 3 to 7 s."),
        new("late-brokers", OneIn: 3, ClusterFeatures.LateBrokers,
            "Brokers first start after 6 to 9 s, so that the coordinators' topics have to grow.")
        {
            Marks = [new("topic-growing", 1_000)],
        },
        new("replaced-voter", OneIn: 2, ClusterFeatures.ReplacedVoter,
            "In a plan with `damage`, one voter lags, one loses its disk, and the third is down."),
        new("all-permissions", OneIn: 2, ClusterFeatures.AllPermissions,
            "Adds tenants that try all APIs, and ACLs of all kinds.")
        {
            NeedsSecurity = true,
        },
        new("upgraded-levels", OneIn: 2, static (plan, _) => ClusterFeatures.UpgradedLevels(plan),
            "A `cluster-admin` raises the levels to 4.4, and uses them.")
        {
            Marks = [new("client.controller-unregistered", 1_000), new("client.range-acl-created", 1_000)],
        },

        // Groups and transactions
        new("careless-groups", OneIn: 4, CarelessDraw.AddGroup,
            "Careless clients send risky but legal requests to the group coordinators.")
        {
            Marks = CarelessDraw.GroupMarks,
        },
        new("careless-transactions", OneIn: 6, CarelessDraw.AddTransactions,
            "Careless clients send risky but legal requests to the transaction coordinators.")
        {
            NeedsTransactions = true,
            Marks = CarelessDraw.TransactionMarks,
        },
        new("streams-groups", OneIn: 6, StreamsDraw.AddTo,
            "Adds orderly and careless members of streams groups.")
        {
            Marks = StreamsDraw.Marks,
        },
        new("static-streams-members", OneIn: 2, StreamsDraw.AddStaticMembers,
            "Streams members have `version` 1, and are often static.")
        {
            Marks = [new("streams-instance-returned", 1_000)],
        },
        new("streams-transactions", OneIn: 2, StreamsDraw.AddTransactor,
            "A producer commits offsets for careless streams members.")
        {
            NeedsTransactions = true,
        },

        // Producers and consumers
        new("raw-records", OneIn: 5, RawRecordsDraw.AddTo,
            "Clients send raw requests in all versions, also with flawed batches, sequences and "
            + "leader epochs.")
        {
            Marks = [new("client.raw-session-used", 500)],
        },

        // Settings and limits
        new("only-churn", OneIn: 10, ChurnDraw.Replace,
            "Replaces all topics with one that has a `churner`, so that producers may expire.")
        {
            NeedsTransactions = true,
        },
        new("churn", OneIn: 5, ChurnDraw.AddTo,
            "Adds a topic with a `churner`.")
        {
            Marks = [new("client.read-compared-with-files", 500)],
        },
        new("share-groups", OneIn: 5, ShareDraw.AddTo,
            "Adds orderly and careless members of share groups.")
        {
            Marks = ShareDraw.Marks,
        },
        new(DeadLetterDraw.Named, OneIn: 2, DeadLetterDraw.AddTo,
            "Adds a dead-letter topic for the share group, and faults at its writes.")
        {
            Marks = DeadLetterDraw.Marks,
        },
        new("extreme-settings", OneIn: 3, SettingsDraw.AddExtremes,
            "Gives each node and topic extreme settings. See docs/internals/workloads.md#settings.")
        {
            Marks = [new("key-map-full", 1_000)],
        },
        new("dynamic-settings", OneIn: 4, SettingsDraw.AddChanges,
            "Sets and deletes configs of a topic, of single brokers and of the cluster during the run.")
        {
            Marks = [new("client.broker-reconfigured", 500)],
        },
        new("connection-limits", OneIn: 16, SettingsDraw.LimitConnections,
            "Closes idle connections within seconds, and limits the rate of new ones."),
        new("high-offsets", OneIn: 4, HighOffsets.AddTo,
            "Starts topics just below offset 2^31 or 2^32 (`firstOffset`)."),
        new("knobs", OneIn: 2, PlanKnobs.AddTo,
            "Gives a random share of the internal limits unusual values. "
            + "See docs/internals/workloads.md#knobs.")
        {
            Marks = [new("long-work-paused", 500), new("woken-fetch-queued", 500)],
        },
        new("resting-partitions", OneIn: 2, PlanKnobs.LetPartitionsRest,
            "Small fetch sessions skip idle partitions too. See docs/internals/architecture.md#fetch.")
        {
            Marks = [new("follower-roused", 500), new("consumer-roused", 500)],
        },
        new(SpoiledSegments, OneIn: 2, SpoiledFilesDraw.AddDamage,
            "Deletes or spoils the segments of a stopped node, in plans with `damage`."),
        new(SpoiledFiles.Named, OneIn: 5, SpoiledFilesDraw.AddTo,
            "Deletes or spoils the indexes, snapshots and checkpoints of a stopped node.")
        {
            Marks = [new("snapshot-refused", 1_000)],
        },

        new("scrubs", OneIn: 4, FaultSchedule.AddScrubs,
            "Lets the brokers check and compare their replicas every few seconds."),
        new("registry", OneIn: 5, RegistryDraw.AddTo,
            "Adds clients of the schema registry.")
        {
            Marks = RegistryDraw.Marks,
        },
        new(Shards, OneIn: 2, static (plan, _) => PlanDraw.WithShards(plan, ShardsMax),
            "Each broker has one to four shards. See docs/internals/io.md#in-the-simulator.")
        {
            Marks = [new("connection-relayed", 500), new("follower-relayed", 500)],
        },
        new("windows", OneIn: 8, WindowsDraw.AddTo,
            "Disks have the rules of Windows, and brokers crash while they rename directories. "
            + "See docs/internals/io.md#files-on-windows.")
        {
            Marks = [new("file-in-use", 500), new("directory-move-undone", 2_000)],
        },

        // Disks
        new("tiers", OneIn: 5, TierDraw.AddTo,
            "Topics keep old records in a simulated object store with faults.")
        {
            Marks = TierDraw.Marks,
        },
        new("delayed-uploads", OneIn: 3, TierDraw.DelayUploads,
            "Sets `remote.copy.lag.ms` and `.bytes`, in plans with `tiers`.")
        {
            Marks = [new("tier-upload-delayed", 1_000)],
        },
        new("small-fetches", OneIn: 2, SettingsDraw.LimitTieredFetches,
            "Lowers `fetch.max.bytes` to a few KiB, in plans with `tiers`."),
        new("metadata-disk", OneIn: 6, DiskFeatures.SeparateMetadata,
            "Each node has a separate disk as `metadata.log.dir`."),
        new(FillingDisk.Named, OneIn: 6, DiskFeatures.Filling,
            "Another program leaves disks only about their reserve, or a part of it. "
            + "See docs/operating/troubleshooting.md#a-full-disk.")
        {
            Marks =
            [
                new("disk-filled", 500), new("disk-has-room-again", 500), new("full-broker-changed", 500),
                new("full-follower-dropped", 1_000), new("full-disk-compacted", 2_000),
            ],
        },

        // Faults
        new("power-outage", OneIn: 6, PowerOutageDraw.AddTo,
            "All nodes lose power at once, sometimes twice.")
        {
            Marks = PowerOutageDraw.Marks,
        },
        new("at-events", OneIn: 2, AimDraw.AtEvents,
            "Faults wait for a state change, a message or a disk operation.")
        {
            Marks = [new("fault.at-event", 500)],
        },
        new("stale-messages", OneIn: 3, StaleMessagesDraw.AddTo,
            "A message between nodes is held until an event has made it stale.")
        {
            Marks = StaleMessagesDraw.Marks,
        },
        new("at-timeouts", OneIn: 3, AimDraw.AtTimeouts,
            "Faults end shortly before or after a timeout."),
        new("quiet", OneIn: 12, ClusterFeatures.Quiet,
            "Removes all faults, or all but one or two early ones."),
        new("slow-node", OneIn: 5, LastingFaultsDraw.SlowNode,
            "A node misses records, and then has slow disks or links for the rest of the workload."),
        new("sick-node", OneIn: 6, LastingFaultsDraw.SickNode,
            "A node is frozen, or its disks hang or crawl, until the workload ends.")
        {
            Marks =
            [
                new("fault.hung-disk", 500), new("demotion-began", 500), new("demoted-follower-dropped", 500),
                new("controller-stalled", 1_000), new("stalled-leader-deposed", 1_000),
            ],
        },
        new("lost-minority", OneIn: 4, LastingFaultsDraw.LostMinority,
            "Nodes stay down until the rest has recovered without them.")
        {
            Marks = [new("fault.lost-node", 500)],
        },
        new(RestoredBackup.Named, OneIn: 3, TierDraw.AddBackup,
            "A cluster with `tiers` returns to a backup of its disks, and continues as the original "
            + "or as a copy.")
        {
            Marks = [new("tier-undone-dropped", 500), new("tier-object-copied", 1_000)],
        },

        // These come last, so that their topic gets no tiny uploads, and no fault strands their connections.
        new("large-batches", OneIn: 3, FullSizeDraw.AddLargeBatches,
            "Adds records above 1 MiB, and size limits that differ between brokers."),
        new("many-connections", OneIn: 12, FullSizeDraw.AddManyConnections,
            "Adds a `hoarder`, and changes `max.connections` and `max.connections.per.ip` during the run."),
        new("kerberos", OneIn: 4, KerberosDraw.AddTo,
            "Logins use tickets, and a `kdc-fault` makes the KDC slow or dead.")
        {
            NeedsSecurity = true,
            Marks = [new("ticket-delayed", 2_000), new("ticket-unavailable", 2_000)],
        },
        new(CopiedNode.Named, OneIn: 6, CopyDraw.AddCopiedNode,
            "A second process runs on a copy of one node's disks, beside its running original.")
        {
            Marks = CopyDraw.NodeMarks,
        },
        new(ClonedCluster.Named, OneIn: 8, CopyDraw.AddClone,
            "Snapshots of the nodes start as a cluster of their own.")
        {
            Marks = CopyDraw.CloneMarks,
        },
        new("restart-trials", OneIn: 2, static (plan, _) => RestartTrialDraw.AddTo(plan),
            "A `cluster-admin` asks the nodes whether they could restart.")
        {
            Marks = [new("client.restart-judged", 1_000), new("client.restart-blocked", 1_000)],
        },
        new("procedure-alone", OneIn: 3, DangerDraw.AddTo,
            "One `maintainer`, whose tasks begin in dangerous states, replaces all faults and most clients.")
        {
            BrokersMin = MaintenanceDraw.BrokersMin,
            SparesSingleNodes = true,
            Marks = DangerDraw.Marks,
        },
        new("maintenance", OneIn: 5, MaintenanceDraw.AddTo,
            "Adds one or two `maintainer`s, with faults that endanger their procedures.")
        {
            BrokersMin = MaintenanceDraw.BrokersMin,
            SparesSingleNodes = true,
            Marks = MaintenanceDraw.Marks,
        },
        new("live-backup", OneIn: 5, BackupDraw.AddTo,
            "Adds a `backup-taker`.")
        {
            Marks = BackupDraw.Marks,
        },
        new("health", OneIn: 2, HealthDraw.AddTo,
            "Adds a `health-watcher`, and at the end of the run often a node that could not restart, "
            + "sick ones, and damage in a batch, an object, a metadata log or any other file.")
        {
            Marks = HealthDraw.Marks,
        },
        new(EventBudget, OneIn: 1, static (plan, _) => plan with { EventsMax = EventsMax },
            "The workload of a hostile plan ends after a fixed number of events. `--seconds` excludes "
            + "this feature."),
    ];
}
