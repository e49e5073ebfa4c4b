using System;
using System.Collections.Generic;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Quorum;

/// <summary>
/// Writes what a new cluster starts with, as Kafka does: the voters of a dynamic quorum (KIP-853) as a
/// snapshot at offset 0, and the first records as bootstrap.checkpoint.
/// </summary>
internal static class BootstrapSnapshot
{
    public static async EngineTask<IoStatus> WriteRecords(
        IShard shard,
        IDisk disk,
        IReadOnlyList<IMetadataRecord> records,
        Func<IMetadataRecord, short> versionOf)
    {
        var created = await disk.CreateDirectory(MetadataQuorum.Directory);
        var bytes = new MetadataSnapshot(default, records, null).Write(new BatchMaker(shard), versionOf);
        return created.IsOk
            ? await new SnapshotStore(disk, MetadataQuorum.Directory).WriteBootstrap(bytes)
            : created.Status;
    }

    public static async EngineTask<IoStatus> Write(IShard shard, IDisk disk, VoterSet voters)
    {
        Invariant.Assert(voters.IsDynamic);
        var created = await disk.CreateDirectory(MetadataQuorum.Directory);
        if (!created.IsOk)
        {
            return created.Status;
        }
        var snapshot = new MetadataSnapshot(default, [], voters);
        var bytes = snapshot.Write(new BatchMaker(shard), static _ => 0);
        var status = await new SnapshotStore(disk, MetadataQuorum.Directory).Write(snapshot.Id, bytes);
        return status == IoStatus.Ok ? (await disk.SyncDirectory("")).Status : status;
    }
}
