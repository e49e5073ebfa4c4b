using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about replicas, partition leaders and brokers.</summary>
internal static class ReplicationPromiseRows
{
    public static ImmutableArray<PromiseRow> Rows { get; } =
    [
        PromiseRow.Oracle(
            "I1",
            "The leader has every committed record.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I2",
            "Every replica that may become leader has every committed record.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I3",
            "The leader waits for all replicas that the controller counts as in sync.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I4",
            "Committed records stay committed, and no consumer sees the high watermark decrease.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I5",
            "The high watermark covers only records that the whole ISR has fetched, and advances "
                + "only if the ISR is large enough.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I6",
            "A record acknowledged with acks=all is committed in the epoch in which it was appended.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I7",
            "An ISR change applies only to the partition state on which the leader based it.",
            "StaleLeaderProgram"),
        PromiseRow.Oracle(
            "I8",
            "Only live replicas that have caught up in the current epoch join the ISR.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I9",
            "The leader is in the ISR, and every ISR member is a replica.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I10",
            "A broker that restarts after an unclean shutdown leaves the ISR and the ELR.",
            "LossesAreRemembered"),
        PromiseRow.Clients("I11", "Every acknowledged record is on some replica.", "lost-write"),
        PromiseRow.Oracle(
            "I12",
            "A follower truncates diverging records before it adopts the leader's high watermark.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I13",
            "A replica that may lack committed records becomes leader only in an allowed unclean election.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I14",
            "A reassignment adds no replica to the ISR before it has caught up.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I15",
            "A leader follows replica.lag.time.max.ms and min.insync.replicas, and takes no records "
                + "while it is cut off.",
            "LeadersKeepTheIsr, CutOffLeadersRefuse"),
        PromiseRow.Oracle(
            "I16", "A replica outside the ISR is copied within its throttles.", "ThrottlesHold"),
        PromiseRow.Oracle("I17", "A broker that has lost nothing stays eligible.", "RestartsStayClean"),
        PromiseRow.Oracle(
            LossesAreReported.Longest,
            "Unless it is unclean, an election discards no committed record that a replica has kept.",
            "LossesAreReported"),
        PromiseRow.Oracle(
            LossesAreReported.Reported,
            "Each loss of committed records is reported, and a power cut of topics that sync is not.",
            "LossesAreReported"),
        PromiseRow.Oracle("C1", "A leader epoch of a partition has one leader.", "BrokersTakePart"),
        PromiseRow.Oracle(
            "C2",
            "Leader, partition and controller epochs never decrease on any node.",
            "BrokersTakePart"),
        PromiseRow.Oracle(
            "C3",
            "A replica resets its state for a leader epoch only when the epoch changes.",
            "EpochStateStays"),
        PromiseRow.Oracle(
            "C4",
            "Each incarnation of a broker has a new epoch, and requests with an old epoch are rejected.",
            "BrokersTakePart"),
        PromiseRow.Oracle(
            "C5",
            "A fenced broker is neither a leader nor in the ISR of a partition that has a leader.",
            "BrokersTakePart"),
        PromiseRow.Oracle(
            "C6",
            "Each controller change builds on all earlier changes and becomes visible atomically.",
            "WholeDecisions"),
        PromiseRow.Oracle(
            "C7",
            "A broker's metadata matches the committed log up to the broker's offset.",
            "MetadataImages") with { ReportedAs = "K7" },
        PromiseRow.Oracle(
            "C8",
            "A replaced controller makes no visible changes.",
            "QuorumSteps") with { ReportedAs = "K4" },
        PromiseRow.Oracle(
            "C9",
            "A broker is unfenced only after it has applied its own registration.",
            "BrokersTakePart"),
        PromiseRow.Oracle(
            "C10", "The controller decides as a model of its rules allows.", "ControllerDecisions"),
        PromiseRow.Oracle(
            "C11",
            "A response shows exactly the state that its request selects and its sender may see.",
            "DescriptionsAreTrue"),
        PromiseRow.Oracle("C12", "A topic is auto-created exactly if that is allowed.", "TopicsAreAsked"),
        PromiseRow.Oracle(
            "V1",
            "After the last fault, every node restarts and opens its partitions.",
            "BrokerMachine"),
        PromiseRow.Oracle(
            "V2",
            "After the last fault, every client finishes its work in bounded time.",
            "PlanRun, ProducerProgram"),
        PromiseRow.Oracle("V3", "After the last fault, every replica catches up.", "PlanRun"),
        PromiseRow.Oracle("V4", "A quiet cluster ends each passing state within seconds.", "ClusterSettles"),
        PromiseRow.Oracle("V5", "The end of a process is noticed without a timeout.", "FailoverIsFast"),
        PromiseRow.Oracle("V6", "A cluster recovers while a minority stays down.", "MajorityRecovers"),
        PromiseRow.Oracle(
            "V7", "Without a fault, no node reports an obstacle to its restart.", "RestartTrialCalls"),
        PromiseRow.Oracle(
            "V8",
            "In a quiet cluster, health names the nodes that are down, and nothing else.",
            "HealthIsTrue"),
        PromiseRow.Oracle(
            "V9",
            "A procedure stops no node that the quorum or a partition needs, unless it has warned of that.",
            "StopsKeepPromises"),
        PromiseRow.Oracle(
            "V10", "A procedure does its work and ends, or stops with a true cause.", "ProceduresEnd"),
        PromiseRow.Oracle("V11", "With sick brokers, writes resume within seconds.", "SicknessTrial"),
        PromiseRow.Oracle(
            "V12", "A scrub finds damage, and has it repaired if one good copy is left.", "RepairTrial"),
        PromiseRow.Oracle(
            "V13", "A backup of a running cluster has all its partitions at one instant.", "BackupsAreWhole"),
        PromiseRow.Oracle(
            "V14",
            "A restored cluster has the records and the metadata of its backup, or a node refuses to run.",
            "LiveRestoreDrill, TopicRestoreDrill, ColdRestoreDrill"),
        PromiseRow.Oracle(
            "V15",
            "After harm to any file, each acknowledged record is kept, or its loss is reported.",
            "FileTrial"),
        PromiseRow.Oracle(
            "V16", "A replica keeps and reports the committed records that it cuts.", "TruncationTrial"),
        PromiseRow.Oracle("E1", "Each error response has a cause.", "ErrorsHaveCauses, LeadersTakeRecords"),
        PromiseRow.Oracle(
            "E2", "Each closed connection and each timeout has a cause.", "ConnectionsStayOpen"),
        PromiseRow.Oracle("E3", "A request waits no longer than its condition needs.", "ResponsesArePrompt"),
        PromiseRow.Oracle(
            "E4", "Each election, fencing, demotion, ISR shrink and truncation has a "
                + "cause.", "ChangesHaveCauses"),
        PromiseRow.Oracle("E5", "Only Produce requests of one connection overlap.", "RequestsTakeTurns"),
    ];
}
