using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Tests.Gaps;

/// <summary>Groups the source files of engine/Node, engine/Log and engine/Maintenance by subject.</summary>
internal static class EngineAreas
{
    /// <summary>Code that parses settings or reports to people. No promise depends on it.</summary>
    public const string Tools = "settings and reports";

    private static readonly (string Area, string[] Folders)[] Areas =
    [
        ("replication", [
            "Node/Replication", "Node/Followers", "Node/Requests/Fetching", "Node/Controller/Partitions",
            "Log/Epochs"]),
        ("quorum", ["Node/Quorum", "Node/Requests/Quorum"]),
        ("shares", [
            "Node/Shares", "Node/ShareLeaders", "Node/Groups/Share", "Node/Coordinators/Shares",
            "Node/Requests/Shares", "Node/DeadLetters",
        ]),
        ("streams", ["Node/Groups/Streams"]),
        ("groups", ["Node/Groups", "Node/Coordinators", "Node/Requests/Groups"]),
        ("transactions", ["Node/Transactions", "Node/Requests/Transactions", "Log/Producers"]),
        ("maintenance", ["Maintenance"]),
        ("recovery", ["Log/Recovery", "Log/Checkpoints"]),
        ("compaction", ["Log/Cleaning", "Log/Swapping"]),
        (Tools, [
            "Node/Settings", "Node/Requests/Monitoring", "Node/Serving/Monitoring", "Log/Inspection",
            "Log/Trace"]),
        ("rest of the log", ["Log"]),
        ("rest of the node", ["Node"]),
    ];

    public static IEnumerable<string> All => Areas.Select(static area => area.Area);

    /// <summary>The areas on which the guarantees rest.</summary>
    public static IEnumerable<string> Core => All.TakeWhile(static area => area != Tools);

    /// <param name="file">A path in the repository, with forward slashes.</param>
    public static string Of(string file) => Areas.First(area => area.Folders.Any(
        folder => file.StartsWith($"engine/{folder}/", StringComparison.Ordinal))).Area;
}
