using System;
using System.Linq;
using Analytics;
using Confluent.Kafka;
using Testbed.Testing.Simulation;
using Xunit;

namespace Testbed.Tests.Examples;

/// <summary>Stream processing with Streamiz, exactly once.</summary>
public sealed class AnalyticsTests
{
    // Streamiz times its commits by the wall clock. After a jump back, it commits nothing for that long.
    private const ClusterFaults Faults = ClusterFaults.All & ~ClusterFaults.Clocks;

    [ClusterProperty(MaxTest = 4, EndSize = 20, Faults = Faults)]
    public void Each_word_is_counted_once(SimulatedCluster cluster, Distinct<int> ids)
    {
        var lines = ids.Select(id => $"line-{id} of page-{id % 3}").ToList();
        cluster.CreateTopic("counts");
        cluster.Produce("lines", lines);

        RunJob(cluster, "word-count");

        var counts = cluster.ReadRecords<string, string>("counts")
            .GroupBy(record => record.Message.Key, record => int.Parse(record.Message.Value))
            .ToDictionary(word => word.Key, word => word.Last());
        Assert.Equal(lines.SelectMany(line => line.Split(' ')).CountBy(word => word).ToDictionary(), counts);
    }

    [ClusterProperty(MaxTest = 4, EndSize = 20, Faults = Faults)]
    public void A_purchase_is_joined_once_with_a_recent_click(SimulatedCluster cluster, Distinct<int> users)
    {
        var start = cluster.UtcNow;
        cluster.CreateTopic("attributions");
        cluster.Produce("clicks", users.Select(user => Event("click", user, start)));
        cluster.Produce("purchases", users.Select(user => Event("purchase", user, start + Hesitation(user))));

        RunJob(cluster, "attribution");

        var expected = users.Where(user => Hesitation(user) <= Attribution.Window)
            .Select(user => $"click {user} -> purchase {user}");
        Assert.Equal(expected.Order(), cluster.ReadAll<string, string>("attributions").Order());

        static TimeSpan Hesitation(int user) => TimeSpan.FromMinutes(user % 4 * 2);
    }

    private static void RunJob(SimulatedCluster cluster, string job)
    {
        cluster.RunProgram<WordCount>(job, new() { Arguments = [job] }).RestartsAfter<ProgramExitException>();
        cluster.RunUntilQuiet();
    }

    private static Message<string, string> Event(string kind, int user, DateTimeOffset at) =>
        new() { Key = $"user {user}", Value = $"{kind} {user}", Timestamp = new Timestamp(at) };
}
