using System;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Node.Controller;

/// <summary>
/// Moves leaderships away from replicas that are demoted, cordoned or damaged. Such a replica keeps a
/// partition for which no fit one is in sync. Only a demoted leader also gives way to a cordoned replica,
/// because it may take no write at all.
/// </summary>
internal static class UnfitLeaders
{
    public const string Cordoned = "has leadership.cordoned=true";

    public static void Relieve(MetadataDraft draft, NodeId broker) => HandOver(
        draft,
        broker,
        (topic, partition) => Problem(draft, topic, partition, broker.Value) is not null
            && !MayLoseRecords(draft, topic, partition),
        ReplicaRoom.Scarce);

    /// <summary>Gives each chosen partition that the broker leads to the first fit replica in sync.</summary>
    public static void HandOver(
        MetadataDraft draft, NodeId broker, Func<Uuid, PartitionImage, bool> isChosen, ReplicaRoom roomMin)
    {
        foreach (var (topic, partition) in draft.Image.PartitionsOn([broker]))
        {
            if (partition.Leader == broker && isChosen(topic.Id, partition)
                && partition.Replicas.Where(id => CanTakeOver(draft, topic.Id, partition, id, roomMin))
                    .OrderBy(id => Problem(draft, topic.Id, partition, id) is not null)
                    .ToList() is [var next, ..])
            {
                var rules = PartitionChanges.Rules(draft, topic, partition) with { Successor = next };
                PartitionChanges.Make(draft, topic, partition, rules);
            }
        }
    }

    /// <summary>Returns why a replica should not lead, such as "is demoted"; otherwise null.</summary>
    public static string? Problem(MetadataDraft draft, Uuid topic, PartitionImage partition, int replica) =>
        draft.Image.Broker(new NodeId(replica)) is not { } broker ? null
        : draft.Sessions.Sick.IsDemoted(replica) ? "is demoted; see testbed health"
        : draft.Sessions.Of(broker).DamagedLogs.Contains((topic, partition.Index)) ? "has damaged records"
        : draft.Sessions.Of(broker).RefusesLeadership ? Cordoned
        : null;

    /// <summary>
    /// Whether only the leader may have records that it has acknowledged with acks=1. Its followers answer
    /// that too, because a new controller has no word from a frozen leader. Damage does not keep them from
    /// copying the newest records.
    /// </summary>
    private static bool MayLoseRecords(MetadataDraft draft, Uuid topic, PartitionImage partition)
    {
        var leader = SessionOf(partition.Leader.Value);
        if (leader.HasStoppedEarlyAcks)
        {
            return leader.EarlyAckTopics.Contains(topic);
        }
        return (leader.RefusesLeadership || draft.Sessions.Sick.IsDemoted(partition.Leader.Value))
            && partition.Isr.Any(id => SessionOf(id).EarlyAckTopics.Contains(topic));

        BrokerSession SessionOf(int id) => draft.Sessions.Of(draft.Image.Broker(new NodeId(id))!);
    }

    /// <summary>A new controller knows the state of a broker only after its first heartbeat.</summary>
    private static bool CanTakeOver(
        MetadataDraft draft, Uuid topic, PartitionImage partition, int replica, ReplicaRoom roomMin) =>
        partition.Isr.Contains(replica)
        && Problem(draft, topic, partition, replica) is var problem
        && (problem is null
            || (problem == Cordoned && draft.Sessions.Sick.IsDemoted(partition.Leader.Value)))
        && FullLeaders.RoomOf(draft, partition, replica) >= roomMin
        && draft.Sessions.Of(draft.Image.Broker(new NodeId(replica))!).AppliedOffset != Offset.None;
}
