using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>The bugs in the waits and retries of coordinators, connections and the registry.</summary>
internal static class PlantedWaitBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // OffsetCommit ignores offsets.commit.timeout.ms.
        new("offset-commit-never-times-out", ["too-late"], [
            new(
                "engine/Node/Requests/Groups/OffsetCommitHandler.cs",
                "_coordinator.CommitTimeoutMs",
                "600_000"),
        ]),

        // The description of a streams group is never sent.
        new("streams-description-forgotten", ["G12"], [
            new(
                "engine/Node/Requests/Groups/StreamsGroupDescribeHandler.cs",
                "groups => later.Respond(",
                "groups => _ = ("),
        ]),

        // The transaction coordinator waits for its log without a limit.
        new("end-of-transaction-never-times-out", ["too-late"], [
            new(
                "engine/Node/Coordinators/TransactionPartition.cs",
                "_writer.Committed(CommitTimeoutMs)",
                "_writer.Committed(600_000)"),
        ]),

        // A request does not wait for the markers of the previous transaction.
        new("concurrent-transaction-refused-at-once", ["too-early"], [
            new("engine/Node/Coordinators/TransactionPartition.cs", "PlusMs(_concurrentWaitMs)", "PlusMs(0)"),
        ]),

        // The client library repeats a refused request of a transaction without a backoff.
        new("transaction-retried-in-a-spin", ["busy-loop"], [
            new(
                "engine/Client/Transactions/TransactionalRequests.cs",
                "cluster.PauseToRetry(error, backoff, deadline)",
                "cluster.PauseToRetry(error, new Backoff(cluster.Shard.Random(\"spin\"), 1, 1), deadline)"),
        ]),

        // A connection stays muted beyond its throttle time.
        new("mute-lasts-twice-as-long", ["too-late"], [
            new("engine/Node/Serving/Exchange.cs", "_connection.Mute(ms)", "_connection.Mute(2 * ms)"),
        ]),

        // A connection that was in use at its first deadline is never closed as idle.
        new("idle-connection-stays", ["too-late"], [
            new(
                "engine/Node/Serving/RequestServer.cs",
                "due > _shard.Now ? due :",
                "due > _shard.Now ? due.PlusMs(600_000) :"),
        ]),

        // Each request of the registry waits only as long as a request for a known schema.
        new("registry-gives-up-early", ["too-early"], [
            new(
                "engine/Node/Registry/RegistryService.cs",
                "PlusMs(RegistryLimits.RequestMs)",
                "PlusMs(RegistryLimits.KnownSchemaMs)"),
        ]),

        // An outage of the topic holds up the requests for known schemas.
        new("known-schema-waits-for-the-topic", ["too-late"], [
            new(
                "engine/Node/Registry/RegistryService.cs",
                "_reader.IsFailing ? 0 : RegistryLimits.KnownSchemaMs",
                "RegistryLimits.RequestMs"),
        ]),

        // The registry repeats a failed read without a backoff.
        new("registry-reads-in-a-spin", ["busy-loop"], [
            new("engine/Node/Registry/Topic/RegistryTopicReader.cs", "Delay(RetryMs)", "Delay(1)"),
        ]),

        // A loading coordinator retries for good if a batch exceeds its buffer. Healing must not end that.
        new("load-hangs-at-a-large-batch", ["V2"], [
            new("engine/Node/Coordinators/CoordinatorReader.cs", "atLeastOne: true", "atLeastOne: false"),
            new(
                "engine/Node/Coordinators/CoordinatorReader.cs",
                "break;    // compaction",
                "await shard.Delay(100); continue;    //"),
        ]),
    ];
}
