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
        new("strict", OneIn: 1, static (plan, _) => plan with { IsStrict = true }),
        new(Paced, OneIn: 4, PacedDraw.Begin),
        new(Damage, OneIn: 8, FaultSchedule.AddDamage),

        // The shape of the cluster, and its operators
        new(AsShipped, OneIn: 8, DefaultsDraw.AsShipped) { BrokersMin = DefaultsDraw.BrokersMin },
        new("default-durability", OneIn: 5, DefaultsDraw.DefaultDurability)
        {
            BrokersMin = DefaultsDraw.BrokersMin,
        },
        new("more-voters", OneIn: 4, ClusterFeatures.MoreVoters),
        new("changing-voters", OneIn: 4, ClusterFeatures.ChangingVoters)
        {
            Marks = [new("client.voter-added", 500), new("client.voter-removed", 500)],
        },
        new("operator", OneIn: 4, ClusterFeatures.Operator)
        {
            Marks = [new("client.broker-unregistered", 1_000), new("replica-throttled", 1_000)],
        },
        new("throttled-topic", OneIn: 3, ClusterFeatures.ThrottledTopic),
        new("lagging-followers", OneIn: 3, ClusterFeatures.LaggingFollowers)
        {
            Marks = [new("follower-lagged", 1_000)],
        },
        new("overlapping-outages", OneIn: 3, ClusterFeatures.OverlappingOutages),
        new("long-outage", OneIn: 8, ClusterFeatures.LongOutage),
        new("late-brokers", OneIn: 3, ClusterFeatures.LateBrokers) { Marks = [new("topic-growing", 1_000)] },
        new("replaced-voter", OneIn: 2, ClusterFeatures.ReplacedVoter),
        new("all-permissions", OneIn: 2, ClusterFeatures.AllPermissions) { NeedsSecurity = true },
        new("upgraded-levels", OneIn: 2, static (plan, _) => ClusterFeatures.UpgradedLevels(plan))
        {
            Marks = [new("client.controller-unregistered", 1_000), new("client.range-acl-created", 1_000)],
        },

        // Groups and transactions
        new("careless-groups", OneIn: 4, CarelessDraw.AddGroup) { Marks = CarelessDraw.GroupMarks },
        new("careless-transactions", OneIn: 6, CarelessDraw.AddTransactions)
        {
            NeedsTransactions = true,
            Marks = CarelessDraw.TransactionMarks,
        },
        new("streams-groups", OneIn: 6, StreamsDraw.AddTo) { Marks = StreamsDraw.Marks },
        new("static-streams-members", OneIn: 2, StreamsDraw.AddStaticMembers)
        {
            Marks = [new("streams-instance-returned", 1_000)],
        },
        new("streams-transactions", OneIn: 2, StreamsDraw.AddTransactor) { NeedsTransactions = true },

        // Producers and consumers
        new("raw-records", OneIn: 5, RawRecordsDraw.AddTo) { Marks = [new("client.raw-session-used", 500)] },

        // Settings and limits
        new("only-churn", OneIn: 10, ChurnDraw.Replace) { NeedsTransactions = true },
        new("churn", OneIn: 5, ChurnDraw.AddTo) { Marks = [new("client.read-compared-with-files", 500)] },
        new("share-groups", OneIn: 5, ShareDraw.AddTo) { Marks = ShareDraw.Marks },
        new(DeadLetterDraw.Named, OneIn: 2, DeadLetterDraw.AddTo) { Marks = DeadLetterDraw.Marks },
        new("extreme-settings", OneIn: 3, SettingsDraw.AddExtremes) { Marks = [new("key-map-full", 1_000)] },
        new("dynamic-settings", OneIn: 4, SettingsDraw.AddChanges)
        {
            Marks = [new("client.broker-reconfigured", 500)],
        },
        new("connection-limits", OneIn: 16, SettingsDraw.LimitConnections),
        new("high-offsets", OneIn: 4, HighOffsets.AddTo),
        new("knobs", OneIn: 2, PlanKnobs.AddTo)
        {
            Marks = [new("long-work-paused", 500), new("woken-fetch-queued", 500)],
        },
        new("resting-partitions", OneIn: 2, PlanKnobs.LetPartitionsRest)
        {
            Marks = [new("follower-roused", 500), new("consumer-roused", 500)],
        },
        new(SpoiledSegments, OneIn: 2, SpoiledFilesDraw.AddDamage),
        new(SpoiledFiles.Named, OneIn: 5, SpoiledFilesDraw.AddTo)
        {
            Marks = [new("snapshot-refused", 1_000)],
        },

        new("scrubs", OneIn: 4, FaultSchedule.AddScrubs),
        new("registry", OneIn: 5, RegistryDraw.AddTo)
        {
            Marks = RegistryDraw.Marks,
        },
        new(Shards, OneIn: 2, static (plan, _) => PlanDraw.WithShards(plan, ShardsMax))
        {
            Marks = [new("connection-relayed", 500), new("follower-relayed", 500)],
        },
        new("windows", OneIn: 8, WindowsDraw.AddTo)
        {
            Marks = [new("file-in-use", 500), new("directory-move-undone", 2_000)],
        },

        // Disks
        new("tiers", OneIn: 5, TierDraw.AddTo) { Marks = TierDraw.Marks },
        new("delayed-uploads", OneIn: 3, TierDraw.DelayUploads)
        {
            Marks = [new("tier-upload-delayed", 1_000)],
        },
        new("small-fetches", OneIn: 2, SettingsDraw.LimitTieredFetches),
        new("metadata-disk", OneIn: 6, DiskFeatures.SeparateMetadata),
        new(FillingDisk.Named, OneIn: 6, DiskFeatures.Filling)
        {
            Marks =
            [
                new("disk-filled", 500), new("disk-has-room-again", 500), new("full-broker-changed", 500),
                new("full-follower-dropped", 1_000), new("full-disk-compacted", 2_000),
            ],
        },

        // Faults
        new("power-outage", OneIn: 6, PowerOutageDraw.AddTo) { Marks = PowerOutageDraw.Marks },
        new("at-events", OneIn: 2, AimDraw.AtEvents) { Marks = [new("fault.at-event", 500)] },
        new("stale-messages", OneIn: 3, StaleMessagesDraw.AddTo) { Marks = StaleMessagesDraw.Marks },
        new("at-timeouts", OneIn: 3, AimDraw.AtTimeouts),
        new("quiet", OneIn: 12, ClusterFeatures.Quiet),
        new("slow-node", OneIn: 5, LastingFaultsDraw.SlowNode),
        new("sick-node", OneIn: 6, LastingFaultsDraw.SickNode)
        {
            Marks =
            [
                new("fault.hung-disk", 500), new("demotion-began", 500), new("demoted-follower-dropped", 500),
                new("controller-stalled", 1_000), new("stalled-leader-deposed", 1_000),
            ],
        },
        new("lost-minority", OneIn: 4, LastingFaultsDraw.LostMinority)
        {
            Marks = [new("fault.lost-node", 500)],
        },
        new(RestoredBackup.Named, OneIn: 3, TierDraw.AddBackup)
        {
            Marks = [new("tier-undone-dropped", 500), new("tier-object-copied", 1_000)],
        },

        // These come last, so that their topic gets no tiny uploads, and no fault strands their connections.
        new("large-batches", OneIn: 3, FullSizeDraw.AddLargeBatches),
        new("many-connections", OneIn: 12, FullSizeDraw.AddManyConnections),
        new("kerberos", OneIn: 4, KerberosDraw.AddTo)
        {
            NeedsSecurity = true,
            Marks = [new("ticket-delayed", 2_000), new("ticket-unavailable", 2_000)],
        },
        new(CopiedNode.Named, OneIn: 6, CopyDraw.AddCopiedNode) { Marks = CopyDraw.NodeMarks },
        new(ClonedCluster.Named, OneIn: 8, CopyDraw.AddClone) { Marks = CopyDraw.CloneMarks },
        new("restart-trials", OneIn: 2, static (plan, _) => RestartTrialDraw.AddTo(plan))
        {
            Marks = [new("client.restart-judged", 1_000), new("client.restart-blocked", 1_000)],
        },
        new("procedure-alone", OneIn: 3, DangerDraw.AddTo)
        {
            BrokersMin = MaintenanceDraw.BrokersMin,
            SparesSingleNodes = true,
            Marks = DangerDraw.Marks,
        },
        new("maintenance", OneIn: 5, MaintenanceDraw.AddTo)
        {
            BrokersMin = MaintenanceDraw.BrokersMin,
            SparesSingleNodes = true,
            Marks = MaintenanceDraw.Marks,
        },
        new("live-backup", OneIn: 5, BackupDraw.AddTo) { Marks = BackupDraw.Marks },
        new("health", OneIn: 2, HealthDraw.AddTo) { Marks = HealthDraw.Marks },
        new(EventBudget, OneIn: 1, static (plan, _) => plan with { EventsMax = EventsMax }),
    ];
}
