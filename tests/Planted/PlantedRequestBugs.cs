using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>Bugs on the request path that the client library never meets, or hides by a retry.</summary>
internal static class PlantedRequestBugs
{
    private const string Sessions = "engine/Node/Requests/Fetching/FetchSessions.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        new("forgotten-partition-fetched", ["raw-response"], [
            new(Sessions, "session.Forget(new FetchKey(topic.Topic, topic.TopicId, partition));", ""),
        ]),
        new("commit-rouses-no-consumer", ["E3"], [
            new("engine/Node/Replication/PartitionWaits.cs",
                "partition.Resting.Rouse();\n        var acknowledged", "var acknowledged"),
        ]) { Replicas = 3 },
        new("lookup-skips-equal-timestamp", ["raw-log"], [
            new("engine/Node/Requests/Reading/ListOffsetsHandler.cs",
                "(long?)null : part.Timestamp;", "(long?)null : part.Timestamp + 1;"),
        ]),
        new("request-buffer-leaked", ["no-leak"], [
            new("engine/Node/Serving/Exchange.cs", "_frame.Buffer.Release();", ""),
        ]),
    ];
}
