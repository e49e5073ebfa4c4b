using System;
using System.Linq;
using Testbed.Foundation;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Allocated bytes stand for the cost here, because other processes do not change them.</summary>
public sealed class LargeClusterTests
{
    [Fact]
    public void A_failover_costs_the_same_in_a_cluster_of_twenty_times_the_size()
    {
        var (small, large) = (ClusterOf(brokerCount: 10), ClusterOf(brokerCount: 200));
        small.KillBrokers(1);    // the first run of the code allocates more

        Assert.InRange(Cost(() => large.KillBrokers(1)) / Cost(() => small.KillBrokers(1)), 0.5, 1.5);

        var isrs = large.Image.Topics.SelectMany(static it => it.Partitions).SelectMany(static it => it.Isr);
        Assert.All(isrs.Distinct(), id => Assert.True(large.Image.Broker(new NodeId(id))!.IsActive));
    }

    /// <summary>Three controllers and one broker apply each change.</summary>
    [Fact]
    public void A_failover_allocates_little_for_each_partition()
    {
        const int BytesPerPartitionMax = 8_000;
        var cluster = new LargeCluster(brokerCount: 6);
        cluster.CreateTopics(20, partitionsEach: 100);
        cluster.KillBrokers(1);    // the first run of the code allocates more
        var before = cluster.Image.AppliedEnd;

        var bytes = Cost(() => cluster.KillBrokers(1));

        var changeCount = cluster.Image.AppliedEnd - before;
        Assert.InRange(changeCount, 900, 1_100);
        Assert.InRange(bytes / changeCount, 1, BytesPerPartitionMax);
    }

    [Fact]
    public void The_change_and_the_start_of_a_controller_grow_at_most_with_the_cluster()
    {
        var (small, large) = (ClusterOf(brokerCount: 10), ClusterOf(brokerCount: 100));

        Assert.InRange(Cost(large.KillController) / Cost(small.KillController), 1, 12);
        Assert.InRange(Cost(large.StartController) / Cost(small.StartController), 1, 12);
    }

    [Fact]
    public void A_new_topic_costs_no_more_beside_thousands_of_others()
    {
        var cluster = new LargeCluster(brokerCount: 30);
        var first = Cost(() => cluster.CreateTopics(200, partitionsEach: 1));
        cluster.CreateTopics(3_000, partitionsEach: 1);

        Assert.InRange(Cost(() => cluster.CreateTopics(200, partitionsEach: 1)) / first, 0.5, 1.5);
    }

    private static LargeCluster ClusterOf(int brokerCount)
    {
        var cluster = new LargeCluster(brokerCount);
        cluster.CreateTopics(10, partitionsEach: 5 * brokerCount);
        return cluster;
    }

    private static double Cost(Action operation)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        operation();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
