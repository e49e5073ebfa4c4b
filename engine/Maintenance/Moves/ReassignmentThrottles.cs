using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;

namespace Testbed.Maintenance.Moves;

/// <summary>Sets and removes the settings that limit the bandwidth of reassignments (KIP-73).</summary>
internal sealed class ReassignmentThrottles(ClusterQueries queries)
{
    public const string LeaderRate = "leader.replication.throttled.rate";
    public const string FollowerRate = "follower.replication.throttled.rate";
    public const string Leaders = "leader.replication.throttled.replicas";
    public const string Followers = "follower.replication.throttled.replicas";
    private const string DirectoryRate = "replica.alter.log.dirs.io.max.bytes.per.second";

    /// <summary>
    /// Returns the two lists of each topic: the present replicas send, and the new ones receive.
    /// </summary>
    public static IEnumerable<(string Topic, AlterConfigOp[] Lists)> ListsOf(
        IEnumerable<ReassignmentDescription> moves) =>
        from topic in moves.GroupBy(static move => move.Partition.Topic)
        let senders = topic.SelectMany(static move => Names(move, move.Replicas.Except(move.Adding)))
        let receivers = topic.SelectMany(static move => Names(move, move.Adding))
        select (topic.Key, new AlterConfigOp[]
        {
            new(Leaders, string.Join(',', senders)), new(Followers, string.Join(',', receivers)),
        });

    public async EngineTask Set(
        IReadOnlyList<ReassignmentDescription> moves, IEnumerable<int> brokers, long bytesPerSecond)
    {
        foreach (var (topic, lists) in ListsOf(moves))
        {
            await queries.Alter(ConfigResourceKind.Topic, topic, lists);
        }
        await SetRates(brokers, bytesPerSecond);
    }

    public EngineTask SetRates(IEnumerable<int> brokers, long bytesPerSecond) =>
        Alter(brokers, [new(LeaderRate, $"{bytesPerSecond}"), new(FollowerRate, $"{bytesPerSecond}")]);

    public EngineTask SetForDirectories(IEnumerable<int> brokers, long bytesPerSecond) =>
        Alter(brokers, [new(DirectoryRate, $"{bytesPerSecond}")]);

    public async EngineTask Remove(IEnumerable<int> brokers, IEnumerable<string> topics)
    {
        await Alter(brokers, [new(LeaderRate, null), new(FollowerRate, null), new(DirectoryRate, null)]);
        foreach (var topic in topics)
        {
            await queries.Alter(ConfigResourceKind.Topic, topic, [new(Leaders, null), new(Followers, null)]);
        }
    }

    private static IEnumerable<string> Names(ReassignmentDescription move, IEnumerable<int> brokers) =>
        brokers.Order().Select(broker => $"{move.Partition.Partition}:{broker}");

    private async EngineTask Alter(IEnumerable<int> brokers, AlterConfigOp[] changes)
    {
        foreach (var broker in brokers)
        {
            await queries.Alter(ConfigResourceKind.Broker, $"{broker}", changes);
        }
    }
}
