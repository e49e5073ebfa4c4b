using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Planted;

/// <summary>The races between a node's shards that the simulator must find.</summary>
internal static class PlantedShardBugs
{
    private const string MainEnd = "engine/Node/Requests/Relaying/MainEnd.cs";
    private const string SocketEnd = "engine/Node/Requests/Relaying/SocketEnd.cs";

    public static IReadOnlyList<PlantedBug> All => [.. Bugs.Select(static bug => bug with { Shards = 4 })];

    private static IReadOnlyList<PlantedBug> Bugs { get; } =
    [
        // The network shard releases its buffer, although more bytes have arrived since the main shard read.
        new("shard-input-released-early", ["no-exception"], [
            new(SocketEnd, "ReadBytes == _receivedBytes", "ReadBytes > _receivedBytes - int.Max(_filled, 1)"),
        ]),

        // The main shard takes a drained socket for proof that its latest output was sent too.
        new("shard-drain-overtaken", ["assertion"], [
            new(MainEnd, "report.Closed is null ?", "(report.Closed, report.SentBytes > _releasedBytes) "
                + "is (null, false) ?"),
        ]),

        // The network shard reads output that has crossed its report of the close.
        new("shard-output-after-close", ["assertion"], [
            new(SocketEnd, "if (_closed is null)", "if (report.Output.Length > 0)"),
        ]),
    ];
}
