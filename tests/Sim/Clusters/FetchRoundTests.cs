using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Replication;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Counts the fetches of followers, which dominate the cost of a small replicated write.</summary>
public sealed class FetchRoundTests
{
    private const string Topic = "rounds";
    private const int PartitionCount = 12;

    [Fact]
    public void The_partitions_of_one_request_share_a_fetch_of_each_follower()
    {
        // A real node completes small writes within the turn of its event loop.
        var disk = new DiskOptions { WriteDelay = new(0, 0, 0, 0), TicksPerKiB = 0 };
        var bench = new ClusterBench(seed: 3, count: 3, disk: disk);
        Assert.True(bench.Run(() => bench.Admin.CreateTopics([new(Topic, PartitionCount, 3)], 60_000)).IsOk);
        bench.World.RunForMs(5_000);
        var producer = new Producer(bench.Cluster, new ProducerOptions { LingerMs = 5 });
        WriteToAll();
        var fetches = new Fetches(end: new Offset(2));
        bench.World.Trace.AddOracle(fetches);

        WriteToAll();

        Assert.Equal(3 * 2, fetches.Seen.Count);    // three leaders with two followers each

        void WriteToAll()
        {
            var told = new ToldResults();
            var records = Enumerable.Range(0, PartitionCount)
                .Select(static index => new ProducerRecord(Topic, null, new byte[100]) { Partition = index });
            bench.Do(() => records.ToList().ForEach(record => producer.Send(record, told, 0)));
            bench.Until(() => told.Results.Count == PartitionCount);
            Assert.All(told.Results, static result => Assert.True(result.IsStored));
        }
    }

    /// <summary>Collects the fetches that report this log end offset for some partition.</summary>
    private sealed class Fetches(Offset end) : IOracle
    {
        public HashSet<(NodeId Leader, NodeId Follower, Instant At)> Seen { get; } = [];

        public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
        {
            if (happened is FollowerFetched { Partition.Topic: Topic } fetched && fetched.End == end)
            {
                Seen.Add((node, fetched.Follower, time));
            }
        }
    }
}
