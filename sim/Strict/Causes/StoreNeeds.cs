using System.Collections.Generic;
using System.Linq;
using Testbed.Node.Controller;
using Testbed.Sim.Runs;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Tells which requests depend on the object store. Its faults excuse no other request, so that they cannot
/// delay a write or a local read unnoticed.
/// </summary>
internal static class StoreNeeds
{
    /// <summary>A broker of a quiet cluster applies a change of the metadata within this time.</summary>
    private const long AppliedMs = 1_500;

    private const long Latest = -1;

    public static bool MeetsTrouble(Cluster cluster, ServedCall call) =>
        cluster.Oracles.Tiers is not null && cluster.World.Store.WasTroubled(call.BeganAt)
        && TopicsOf(call).Any(name => IsTiered(call, name));

    /// <summary>
    /// Whether a read may have missed an object of a discarded folder. The janitor waits neither for running
    /// requests, nor until all brokers know of the deletion.
    /// </summary>
    public static bool MissesDiscarded(Cluster cluster, ServedCall call) =>
        call.Api is ApiKey.Fetch or ApiKey.ShareFetch or ApiKey.ListOffsets
        && (cluster.Oracles.Tiers?.DiscardedAt?.PlusMs(AppliedMs) >= call.BeganAt || IsStale(cluster, call));

    /// <summary>Whether a consumer asks a follower for records that only the leader can read.</summary>
    public static bool IsBelowFollower(ServedCall call) =>
        call.Request is FetchRequest { RackId.Length: > 0 } && call.Server.Running is { } node
        && node.Partitions.All.Any(static it => !it.IsLeader && it.Log.Settings.IsTiered
            && it.Log.StartOffset.Value > 0);

    private static bool IsStale(Cluster cluster, ServedCall call) =>
        call.Server.Running is { } node && node.Tiers.Leaders.Any(leader => leader.Reads.Damage is not null
            && TieredTopics.FolderName(cluster.Oracles.NewestMetadata, leader.Partition.TopicId)
                != TieredTopics.FolderName(node.Metadata.Image, leader.Partition.TopicId));

    private static IEnumerable<string> TopicsOf(ServedCall call) => call.Request switch
    {
        DeleteRecordsRequest request => request.Topics.Select(static topic => topic.Name),
        ListOffsetsRequest { ReplicaId: < 0 } request => request.Topics
            .Where(static topic => topic.Partitions.Exists(static it => it.Timestamp != Latest))
            .Select(static topic => topic.Name),
        OffsetForLeaderEpochRequest { ReplicaId: < 0 } request => request.Topics.Select(it => it.Topic),
        _ => [],
    };

    private static bool IsTiered(ServedCall call, string topic) => call.Server.Running is { } node
        && TieredTopics.IsEnabledIn(node.Metadata.Image.Configs(new(ConfigResourceType.Topic, topic)));
}
