using System.Collections.Generic;
using System.Linq;

namespace Testbed.Sim.Plans;

/// <summary>Validates the clients of a plan that write or read transactions.</summary>
internal static class TransactionCheck
{
    public static IEnumerable<string> Problems(Plan plan) => plan.Clients
        .Select(client => ProblemOf(plan, client) is { } words ? $"clients: {client.Id} {words}." : null)
        .OfType<string>();

    private static string? ProblemOf(Plan plan, ClientPlan client) => client switch
    {
        TransactionalPlan { TransactionalId: "" } or TransformerPlan { Group: "" } =>
            "has an empty transactionalId or group",
        TransactionalPlan { TimeoutMs: < 1 or > 60_000 } or TransactionalPlan { RequestTimeoutMs: < 100 } =>
            "needs a timeoutMs of 1..60000 and a requestTimeoutMs of at least 100",
        TransactionalPlan { AbortsOneIn: < 0 } or TransactionalPlan { StallsOneIn: < 0 }
            or TransactionalPlan { PauseMsMax: < 1 } or TransactionalProducerPlan { RecordsMax: < 1 }
            or TransformerPlan { SessionTimeoutMs: < 1 } or CommittedReaderPlan { PartitionBytesMax: < 1 }
            or CommittedReaderPlan { GoesBackOneIn: < 0 } => "has a number out of range",
        TransactionalPlan one when one.Written.Any(name => Find(plan, name) is null) =>
            "writes a topic that is none of the topics",
        TransformerPlan one when one.Output == one.Topic || !KeepsAll(plan, one.Topic)
            || !KeepsAll(plan, one.Output) =>
                "needs two different topics with retention.ms -1 and no deletion",
        TransformerPlan one when plan.Clients.Any(other => Conflicts(one, other)) =>
            "must share its output with its whole group and no other writer, and its group with transformers "
            + "of the same topic only",
        TransactionalPlan or OperatorPlan or StaleLeaderPlan or StrangerPlan => null,
        CommittedReaderPlan => plan.IsTransactional(client.Topic) ? null : "needs a topic with transactions",
        ProducerPlan and not (KeyedProducerPlan or TopicLifePlan) => null,
        _ => plan.IsTransactional(client.Topic)
            ? $"cannot use '{client.Topic}', because transactions write that topic"
            : null,
    };

    private static bool Conflicts(TransformerPlan one, ClientPlan client) => client switch
    {
        TransformerPlan other => other.Group == one.Group
            ? (other.Topic, other.Output) != (one.Topic, one.Output)
            : other.Output == one.Output || other.Output == one.Topic,
        TransactionalPlan other => other.Written.Contains(one.Output),
        GroupMemberPlan other => other.Group == one.Group,
        _ => client is ProducerPlan && client.Topic == one.Output,
    };

    private static bool KeepsAll(Plan plan, string name) =>
        Find(plan, name) is { IsCompacted: false } topic
        && topic.Configs.GetValueOrDefault("retention.ms") == "-1"
        && !topic.Configs.ContainsKey("retention.bytes")
        && !plan.Clients.Any(client => client is DeleterPlan && client.Topic == name);

    private static TopicPlan? Find(Plan plan, string name) =>
        plan.Topics.FirstOrDefault(topic => topic.Name == name);
}
