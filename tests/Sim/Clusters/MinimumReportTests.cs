using Testbed.Client;
using Testbed.Maintenance.Health;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>Health names a partition as below its minimum only if that refuses writes.</summary>
public sealed class MinimumReportTests
{
    [Fact]
    public void A_lone_replica_takes_writes_with_any_minimum_also_beside_an_offline_partition()
    {
        var bench = new ClusterBench(seed: 1, count: 3);
        var topic =
            new NewTopic("t") { Assignment = [[1], [3]], Configs = [new("min.insync.replicas", "2")] };
        bench.Run(() => bench.Admin.CreateTopics([topic], 5_000));
        bench.Crash(new(3), CrashKind.Process);
        bench.World.RunForMs(20_000);

        bench.SendAll(new("t", 0), 1);

        var problems = bench.Health().Problems;
        Assert.Contains(problems, static it => it.Kind == ClusterProblem.Unavailable);
        Assert.DoesNotContain(
            problems, static it => it.Kind == ClusterProblem.UnderMinIsr && it.Words.Contains("t-0"));
    }
}
