using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Planted;

/// <summary>The races between a node's shards that the simulator must find.</summary>
internal static class PlantedShardBugs
{
    private const string Request = "engine/Node/Serving/Relaying/RelayedFrame.cs";
    private const string Exchange = "engine/Node/Serving/Exchange.cs";
    private const string MainEnd = "engine/Node/Serving/Relaying/MainEnd.cs";
    private const string SocketEnd = "engine/Node/Serving/Relaying/SocketEnd.cs";
    private const string Fetcher = "engine/Node/Followers/ReplicaFetcher.cs";
    private const string FollowerSocket = "engine/Node/Followers/FollowerSocket.cs";
    private const string Woken = "engine/Node/Requests/Fetching/WokenFetches.cs";
    private const string Metadata = "engine/Node/Requests/Reading/MetadataHandler.cs";

    public static IReadOnlyList<PlantedBug> All => [.. Bugs.Select(static bug => bug with { Shards = 4 })];

    private static IReadOnlyList<PlantedBug> Bugs { get; } =
    [
        // A late report reaches a network shard that has already given the socket back.
        new("shard-socket-used-after-leaving", ["assertion"], [
            new(SocketEnd, "_closed is not null || _hasLeft", "_closed is not null"),
        ]),

        // The buffer of a request goes back to its network shard while the log still has to write from it.
        new("shard-request-returned-early", ["assertion"], [
            new(Request, "OnReleased() =>", "OnReleased() { } public void Return() =>"),
            new(Exchange, "_frame.Buffer.Release();", "_frame.Buffer.Release(); Relayed?.Return();"),
        ]),

        // The main shard takes a drained socket for proof that its latest output was sent too.
        new("shard-drain-overtaken", ["assertion"], [
            new(MainEnd, "report.Closed is null ?", "(report.Closed, report.SentBytes > _releasedBytes) "
                + "is (null, false) ?"),
        ]),

        // The network shard reads output that has crossed its report of the close.
        new("shard-output-after-close", ["assertion"], [
            new(SocketEnd, "_closed is not null || _hasLeft", "_hasLeft"),
        ]),

        // A follower sends its next fetch to a network shard that is giving the socket back.
        new("follower-fetches-during-its-move", ["E3", "V3"], [
            new(Fetcher, "await _socket.Move();", "_ = _socket.Move();"),
        ]) { Replicas = 3 },

        // A follower keeps its old stand-in after the socket has returned to the main shard.
        new("follower-keeps-its-stand-in", ["E3", "V3"], [
            new(FollowerSocket, "= connection;", "= connection as MainEnd ?? Channel.Connection;"),
        ]) { Replicas = 3 },

        // A follower gives a response back to its network shard while the log still has to write from it.
        new("follower-response-returned-early", ["assertion"], [
            new(Request, "OnReleased() =>", "OnReleased() { if (this is RelayedRequest) { Return(); } }\n"
                + "public void Return() =>"),
            new(Fetcher, "ReportLoad(response, outcome.Version);", "ReportLoad(response, outcome.Version);\n"
                + "(outcome.Buffer!.Loan as RelayedFetchResponse)?.Return();"),
        ]) { Replicas = 3 },

        // Woken consumers beyond the first turn's share never get their responses.
        new("woken-fetch-forgotten", ["V2", "E3"], [
            new(Woken, "if (_queued.Count > 0)", "if (_queued.Count < 0)"),
        ]),

        // Metadata sends the partitions that it has described before a pause, although they have changed.
        new("paused-metadata-is-outdated", ["C11"], [
            new(Metadata, "ReferenceEquals(prepared.Topic, topic) && ", ""),
        ]) { Replicas = 3 },
    ];
}
