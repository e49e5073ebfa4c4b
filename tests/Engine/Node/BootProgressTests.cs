using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Placement;
using Testbed.Sim;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>A start that takes long says how far it is.</summary>
public sealed class BootProgressTests : IOracle
{
    private const int PartitionCount = 20;
    private static readonly NodeId Broker = new(1);
    private readonly List<PartitionsOpening> _told = [];

    [Fact]
    public void Every_second_while_logs_are_being_examined()
    {
        var bench = new NodeBench(1);
        var client = bench.Connect();
        bench.CreateTopic(client, "t", PartitionCount);
        for (var index = 0; index < PartitionCount; index++)
        {
            bench.Ask<ProduceResponse>(client, bench.Produce("t", "a", partition: index), 9);
        }
        bench.World.Trace.AddOracle(this);
        bench.World.Node(Broker).Disks[0].Faults = new SlowRequests(DiskRequestKind.Read, "t-", 5_000);
        bench.Crash(CrashKind.Process);

        Assert.InRange(_told.Count, 5, 60);
        Assert.All(_told, static one => Assert.Equal(PartitionCount, one.PartitionCount));
        Assert.Equal(0, _told[0].OpenCount);
        var counts = _told.Select(static one => one.OpenCount).ToList();
        Assert.Equal(counts.Order(), counts);
        Assert.InRange(_told[^1].OpenCount, 1, PartitionCount - 1);
    }

    [Fact]
    public void A_long_creation_counts_only_its_own_partitions_and_is_no_trouble()
    {
        const int ManyCount = 200;
        var bench = new NodeBench(1);
        bench.CreateTopic(bench.Connect(), "earlier", PartitionCount);
        bench.World.Trace.AddOracle(this);
        bench.Machine.Disks[0].Faults = new SlowRequests(DiskRequestKind.Write, "t-", 3_000);

        bench.Connect().Send(NodeBench.Creation("t", ManyCount), 7, 0);
        bench.RunForMs(15_000);

        Assert.InRange(bench.Node.Partitions.All.Count(), PartitionCount + 1, ManyCount);
        Assert.Empty(bench.Status.Troubles);
        Assert.Equal((0, ManyCount), (_told[0].OpenCount, _told[0].PartitionCount));
    }

    [Fact]
    public void A_creation_without_progress_is_a_trouble()
    {
        var bench = new NodeBench(1);
        bench.Machine.Disks[0].Faults = new SlowRequests(DiskRequestKind.Write, "t-", 60_000);

        bench.Connect().Send(NodeBench.Creation("t", 1), 7, 0);
        bench.RunForMs(15_000);

        Assert.Equal("the replica t-0 is not open", Assert.Single(bench.Status.Troubles).Words);
    }

    [Fact]
    public void And_not_at_all_while_it_is_quick()
    {
        var bench = new NodeBench(1);
        bench.World.Trace.AddOracle(this);
        bench.CreateTopic(bench.Connect(), "t", PartitionCount);
        bench.Crash(CrashKind.Process);
        bench.RunForMs(5_000);

        Assert.Empty(_told);
    }

    void IOracle.OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is PartitionsOpening progress)
        {
            _told.Add(progress);
        }
    }
}
