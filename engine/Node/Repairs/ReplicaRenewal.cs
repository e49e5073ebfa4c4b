using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Serving;

namespace Testbed.Node.Repairs;

/// <summary>Finds out whether a replica may be given up, so that its whole log is copied again.</summary>
/// <remarks>
/// The leader must have read its own log without damage, because it may need this copy. The replica also
/// waits while a loss is reported, while min.insync.replicas needs it, or while the disk has less room than
/// twice its size.
/// </remarks>
internal sealed class ReplicaRenewal(NodeContext node)
{
    private const int DigestBytes = 8 * PeerLog.ReadBytes;

    /// <summary>Other replicas get their turn after this many digests.</summary>
    private const int DigestsPerStep = 8;

    private readonly ByteRateLimiter _rate = new(Scrubber.UrgentBytesPerSecond, node.Shard.Now);

    /// <summary>Returns the partition's state if it can do without this replica.</summary>
    public PartitionImage? Allowing(Partition partition)
    {
        var self = node.Settings.NodeId.Value;
        return partition is { IsRemoved: false, IsLocked: false, Log.LogDir.IsOffline: false }
            && node.ImageOf(partition) is { Loss: null, Leader.Value: >= 0 } image
            && image.Leader.Value != self
            && (!image.Isr.Contains(self) || image.Isr.Count > partition.Settings.MinInSyncReplicas)
                ? image
                : null;
    }

    /// <summary>
    /// Lets the leader read the next part of its log. Returns null if the replica must stay.
    /// </summary>
    public async EngineTask<LeaderReading?> ReadLeader(Partition partition, LeaderReading? before)
    {
        if (Allowing(partition) is not { } image
            || image.LeaderEpoch != (before?.Epoch ?? image.LeaderEpoch)
            || !await HasRoom(partition.Log))
        {
            return null;
        }
        var leader = new PeerLog(node, partition, image.Leader.Value, image.LeaderEpoch);
        var read = before ?? (await leader.Digest(Offset.Zero, Offset.Zero, 0) is { End.Value: >= 0 }
            ? new LeaderReading(image.LeaderEpoch, leader.Start, leader.End)
            : null);
        for (var i = 0; i < DigestsPerStep && read is { IsComplete: false } sound; i++)
        {
            await node.Shard.Delay(_rate.PauseMs(node.Shard.Now));
            var digest = await leader.Digest(sound.SoundEnd, sound.End, DigestBytes);
            read = digest?.End > sound.SoundEnd ? sound with { SoundEnd = digest.Value.End } : null;
            _rate.Spend(read is { IsComplete: false } ? DigestBytes : 0);
        }
        leader.Close();
        return read;
    }

    private static async EngineTask<bool> HasRoom(PartitionLog log) =>
        (await log.Disk.Space()).UsableBytes is var usable && (usable < 0 || usable > 2 * log.SizeBytes);
}
