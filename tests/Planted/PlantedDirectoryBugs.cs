using System.Collections.Generic;

namespace Testbed.Tests.Planted;

/// <summary>
/// The bugs that the simulator must find in the log directory state that a node keeps across restarts.
/// </summary>
internal static class PlantedDirectoryBugs
{
    private const string DiskRoom = "engine/Log/Space/DiskRoom.cs";
    private const string LogManager = "engine/Node/Logs/LogManager.cs";

    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // A node that restarts after a failed sync serves data that is only in the page cache.
        new("failed-sync-forgotten", ["S4", "S1"], [
            new(
                "engine/Node/Boot/FailedDirectories.cs",
                "if (isRecorded && !isAccepted)",
                "if (isRecorded && isAccepted)"),
        ]),

        // Producers write on into the reserve of a full disk.
        new("reserve-ignored", ["disk-reserve"], [
            new(DiskRoom, "use == SpaceUse.Records ? !IsFull :", "use == SpaceUse.Records ||"),
        ]),

        // A full disk refuses records until the node restarts.
        new("full-disk-stays-full", ["disk-reserve"], [
            new(DiskRoom, "IsFull = false;", "IsFull = true;"),
        ]),

        // The heartbeats of a broker do not report its full disk.
        new("full-disk-unreported", ["disk-reserve"], [
            new("engine/Node/Metadata/BrokerMembership.cs", "!room.Admits(SpaceUse.Records)", "false"),
        ]),

        // A full leader stays, although a follower has room.
        new("full-leader-stays", ["C10"], [
            new(
                "engine/Node/Controller/Brokers/BrokerHeartbeat.cs",
                "FullLeaders.Relieve(draft, new NodeId(request.BrokerId));",
                ""),
        ]),

        // A full follower stays in the ISR until the leader's next periodic check.
        new("full-follower-stays", ["I15"], [
            new("engine/Node/Replication/Partition.cs", " or { LacksRoom: true }", ""),
        ]),

        // A shutdown counts as clean once all writes have completed, although the logs are not closed.
        new("marker-of-open-logs", ["S3"], [
            new(
                LogManager,
                "if (!await partition.Log.Flush())",
                "await partition.Log.Finish();\n            if (partition.Log.IsOffline)"),
        ]),

        // The node writes the clean-shutdown marker to failed directories too.
        new("marker-in-failed-directory", ["S3"], [
            new(
                LogManager,
                "directory => !directory.IsOffline && !_unflushed.Contains(directory.Id)",
                "static _ => true"),
        ]),

        // A failed start writes clean-shutdown markers even where the last shutdown was unclean.
        new("marker-put-back", ["S3"], [
            new(
                "engine/Node/Boot/NodeStorage.cs",
                "        node.CleanDirectories = start.Clean;\n",
                """
                        foreach (var directory in Directories)
                        {
                            _ = problem is null || await CleanShutdown.Leave(directory.Disk, -1);
                        }
                        node.CleanDirectories = start.Clean;

                """),
        ]),
    ];
}
