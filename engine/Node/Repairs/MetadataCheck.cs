using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Metadata;
using Testbed.Node.Quorum;

namespace Testbed.Node.Repairs;

/// <summary>
/// Reads the metadata log and its snapshots, and replaces them from memory if they are damaged.
/// </summary>
/// <remarks>
/// The node writes a snapshot, begins a new segment, and deletes all files below the snapshot. That needs no
/// other node, so it also works on the only controller. The damaged segment may end with records that are
/// not applied yet. A snapshot lacks them, so that segment stays until a later attempt covers it.
/// </remarks>
/// <param name="shard">The node's event loop.</param>
/// <param name="home">The directory of the metadata log.</param>
/// <param name="quorum">Owns the files.</param>
/// <param name="snapshots">Has the metadata.</param>
internal sealed class MetadataCheck(
    IShard shard, LogDirectory home, MetadataQuorum quorum, SnapshotSchedule snapshots) : IFileCheck
{
    private const int AttemptsMax = 5;
    private const long PauseMs = 200;

    public async EngineTask<IReadOnlyList<FileFinding>> Run(LogDirectory directory)
    {
        // One failed read is no reason to give up the log.
        if (directory != home || await quorum.FindDamage() is null
            || await quorum.FindDamage() is not { } first)
        {
            return [];
        }
        MetadataDamage? damage = first;
        for (var i = 0; i < AttemptsMax && damage is not null && home.Room.Admits(SpaceUse.State); i++)
        {
            await shard.Delay(i * PauseMs);
            await (damage.IsOfBootstrap ? quorum.RewriteBootstrap() : snapshots.ReplaceLog());
            damage = await quorum.FindDamage();
        }
        return damage is not null
            ? [FileFinding.Open(
                $"the metadata log is damaged: {damage.Words}",
                "Do not stop this node. It writes the metadata again from its memory when it has room on "
                    + "that disk, and has caught up with the active controller")]
            : quorum.IsRunning
                ? [FileFinding.Repaired(
                    RepairKinds.Metadata, $"{first.Words}, so the metadata is written again from memory")]
            : [];
    }
}
