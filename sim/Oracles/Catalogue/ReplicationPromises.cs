using System.Collections.Immutable;

namespace Testbed.Sim.Oracles;

/// <summary>Guarantees about replicas, partition leaders and brokers.</summary>
internal static class ReplicationPromises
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
            "What is committed stays so, and no consumer sees a high watermark go back.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I5",
            "The high watermark is what all replicas in sync have fetched, if they are enough.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I6",
            "A record that is acknowledged by all is committed in the epoch it was appended in.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I7",
            "The set of replicas in sync changes only from the state that its leader knew.",
            "StaleLeaderProgram"),
        PromiseRow.Oracle(
            "I8",
            "Only live replicas that have caught up in this epoch join those in sync.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I9",
            "The leader is in sync, and who is in sync is a replica.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I10",
            "A broker that comes back from an unclean stop has to catch up again.",
            "LossesAreRemembered"),
        PromiseRow.Clients("I11", "Every acknowledged record is on some replica.", "lost-write"),
        PromiseRow.Oracle(
            "I12",
            "A follower cuts what its leader does not have before it believes the leader's high watermark.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I13",
            "A replica that may lack committed records leads only where that is allowed.",
            "PartitionSteps"),
        PromiseRow.Oracle(
            "I14",
            "Moving a partition puts no replica in sync that has not caught up.",
            "PartitionSteps"),
        PromiseRow.Oracle("C1", "A leader epoch of a partition has one leader.", "BrokersTakePart"),
        PromiseRow.Oracle(
            "C2",
            "Epochs of leaders, partitions and controllers never go back on any node.",
            "BrokersTakePart"),
        PromiseRow.Oracle(
            "C3", "What belongs to a leader epoch changes with the epoch only.", "EpochStateStays"),
        PromiseRow.Oracle(
            "C4",
            "A broker has a new epoch in each life, and requests of an old one are refused.",
            "BrokersTakePart"),
        PromiseRow.Oracle(
            "C5",
            "A fenced broker leads nothing and is in sync with nothing.",
            "BrokersTakePart"),
        PromiseRow.Oracle(
            "C6",
            "The controller decides on all that it has decided before, and each decision is seen whole.",
            "WholeDecisions"),
        PromiseRow.Oracle(
            "C7",
            "The metadata of a broker is what the committed log says up to its offset.",
            "MetadataImages"),
        PromiseRow.Oracle(
            "C8",
            "A controller that was replaced changes nothing that anybody sees.",
            "QuorumSteps"),
        PromiseRow.Oracle(
            "C9", "A broker takes part when it knows of its own registration.", "BrokersTakePart"),
        PromiseRow.Oracle(
            "V1",
            "After all faults every node starts again, and with it its partitions.",
            "BrokerMachine"),
        PromiseRow.Oracle(
            "V2",
            "After all faults every client comes to the end of its work, in bounded time.",
            "PlanRun, ProducerProgram"),
        PromiseRow.Oracle("V3", "After all faults every replica comes into sync.", "PlanRun"),
    ];
}
