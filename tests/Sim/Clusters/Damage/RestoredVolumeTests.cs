using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Node.Serving;
using Testbed.Sim;
using Testbed.Sim.Faults;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A volume that has gone back to a snapshot looks like one that has only lost power.</summary>
public sealed class RestoredVolumeTests
{
    [Fact]
    public void The_late_replica_reports_the_loss_that_the_controller_cannot_see()
    {
        var bench = new ClusterBench(seed: 1, count: 5);
        var (name, restored, late) = (new TopicPartition("t", 0), new NodeId(1), new NodeId(2));
        var topic = new NewTopic(name.Topic) { Assignment = [[restored.Value, late.Value]] };
        bench.Run(() => bench.Admin.CreateTopics([topic], 5_000));
        bench.SendAll(name, 3);
        var disk = bench.World.Node(restored).Disks[0];
        var snapshot = NodeFile.AllOn(disk).Select(static it => (File: it, Bytes: it.Bytes!)).ToList();
        bench.SendAll(name, 5);
        bench.World.RunForMs(6_000);
        bench.Crash(restored, CrashKind.PowerCut);
        bench.Crash(late, CrashKind.PowerCut);
        bench.World.Damage.Add(disk, bench.World.Now);
        NodeFile.AllOn(disk).ToList().ForEach(static it => it.Replace(null));
        snapshot.ForEach(static it => it.File.Replace(it.Bytes));

        bench.World.Restart(restored);
        bench.World.RunForMs(30_000);
        bench.World.Restart(late);
        bench.World.RunForMs(10_000);

        Assert.Equal(3, bench.Node(late).Partitions.Find(name.Topic, 0)!.Log.EndOffset.Value);
        Assert.Contains(bench.Health().Warnings, static it => it.Kind == NodeTrouble.RecordsTruncated);
    }
}
