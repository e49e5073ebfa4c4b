using System.Linq;
using Confluent.Kafka;
using Dedup;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Databases;

/// <summary>Two instances of a consumer that deduplicates in Redis.</summary>
internal static class DedupExample
{
    public static void Each_vote_is_counted_once(SimulatedCluster cluster, Distinct<int> votes)
    {
        var redis = cluster.UseRedis("cache:6379");
        cluster.RunProgram<VoteWorker>("votes-a").RestartsAfter<KafkaException>();
        cluster.RunProgram<VoteWorker>("votes-b").RestartsAfter<KafkaException>();

        cluster.CreateTopic("votes", partitions: 2);
        cluster.Produce("votes", votes, vote => vote);
        cluster.RunUntilQuiet();

        var counted = redis.Query("LRANGE", "counted", "0", "-1").Select(vote => int.Parse(vote!));
        cluster.AssertExactlyOnce(votes, counted, vote => vote);
        Assert.Equal($"{votes.Count}", redis.Run("GET", "total") ?? "0");
    }
}
