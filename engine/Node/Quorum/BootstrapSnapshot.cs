using Testbed.Foundation;

namespace Testbed.Node.Quorum;

/// <summary>
/// Writes the initial voters of a dynamic quorum (KIP-853) as a snapshot at offset 0, as Kafka does.
/// </summary>
public static class BootstrapSnapshot
{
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
