using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>
/// Moves leaderships from full disks to in-sync replicas with ample room. A disk that is about to fill gets
/// none, so equal disks fill without elections. Kafka and earlier releases report no disk as full or scarce.
/// </summary>
internal static class FullLeaders
{
    public static void Relieve(MetadataDraft draft, NodeId broker) => UnfitLeaders.HandOver(
        draft,
        broker,
        (_, partition) => RoomOf(draft, partition, broker.Value) == ReplicaRoom.Full,
        ReplicaRoom.Ample);

    /// <summary>Whether a preferred election would move the leadership to a disk with less room.</summary>
    public static bool HasTighterPreferred(MetadataDraft draft, PartitionImage partition) =>
        RoomOf(draft, partition, partition.Replicas[0]) < RoomOf(draft, partition, partition.Leader.Value);

    public static ReplicaRoom RoomOf(MetadataDraft draft, PartitionImage partition, int replica)
    {
        if (draft.Image.Broker(new NodeId(replica)) is not { } broker)
        {
            return ReplicaRoom.Full;
        }
        var (session, directory) = (draft.Sessions.Of(broker), partition.DirectoryOf(replica));
        return Covers(session.FullDirectories, broker, directory) ? ReplicaRoom.Full
            : Covers(session.ScarceDirectories, broker, directory) ? ReplicaRoom.Scarce
            : ReplicaRoom.Ample;
    }

    /// <summary>A replica without a recorded directory may be in any directory of its broker.</summary>
    private static bool Covers(IReadOnlyList<Uuid> reported, BrokerImage broker, Uuid directory) =>
        reported.Count > 0 && (reported.Contains(directory) || broker.Directories.All(reported.Contains));
}

/// <summary>The free space on the disk of a replica, in ascending order.</summary>
internal enum ReplicaRoom
{
    Full,
    Scarce,
    Ample,
}
