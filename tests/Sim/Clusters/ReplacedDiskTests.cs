using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Sim;
using Testbed.Wire;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A machine comes back with an empty disk in place of one that it had.</summary>
public sealed class ReplacedDiskTests
{
    private const string Second = "more";

    private readonly ClusterBench _bench = new(seed: 12, count: 3, logDirs: $"data,{Second}");
    private readonly NodeId _hit = new(2);

    [Fact]
    public void Replicas_that_others_have_are_copied_anew_and_can_be_deleted()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 4, 3)], 5_000));
        var producer = new Producer(_bench.Cluster, new ProducerOptions());
        _bench.Run(() => producer.Prepare("t", _bench.World.Now.PlusMs(10_000)));
        var record = new ProducerRecord("t", null, new byte[] { 1 }) { Partition = 1 };
        _bench.Send(producer, record);

        Replace(Second);
        _bench.Until(() => Enumerable.Range(0, 4).All(index => Image("t", index).Isr.Count == 3));
        var log = _bench.Node(_hit).Partitions.Find("t", 1)!.Log;
        Assert.Equal(new Offset(1), log.EndOffset);

        Replace(Second);
        _bench.Run(() => _bench.Admin.DeleteTopics(["t"], 5_000));
        _bench.Until(() => !_bench.Node(_hit).Partitions.HasTopic("t"));
        _bench.World.RunForMs(5_000);
        Assert.True(_bench.IsReady);
        Assert.DoesNotContain(Directories(), static directory => directory.IsOffline);
    }

    /// <summary>The disk may return, so an empty log replaces the lost one only on request.</summary>
    [Fact]
    public void What_nobody_else_has_is_given_up_on_request_only()
    {
        _bench.Run(() => _bench.Admin.CreateTopics([new NewTopic("t", 12, 1)], 5_000));
        var second = new List<TopicPartition>();
        _bench.Until(() =>
        {
            second = [.. Partitions().Where(static one => one.Log.LogDir.Disk.Name == Second)
                .Select(static one => one.Name)];
            return second.Count > 0;
        });

        Replace(Second);
        _bench.World.RunForMs(10_000);
        Assert.All(second, name =>
        {
            Assert.Equal(NodeId.None, Image("t", name.Partition).Leader);
            Assert.True(_bench.Node(_hit).Partitions.Find("t", name.Partition)!.Log.IsOffline);
        });

        Assert.All(second, name =>
        {
            Assert.Equal(ErrorCode.None, _bench.ElectUncleanly(name));
            _bench.Until(() => _bench.Node(_hit).Partitions.Find("t", name.Partition)?.Log is
                { IsOffline: false, EndOffset.Value: 0 });
            Assert.Equal(_hit, Image("t", name.Partition).Leader);
        });
        _bench.Run(() => _bench.Admin.DeleteTopics(["t"], 5_000));
        _bench.Until(() => !_bench.Node(_hit).Partitions.HasTopic("t"));
        Assert.DoesNotContain(Directories(), static directory => directory.IsOffline);
    }

    private PartitionImage Image(string topic, int index) =>
        _bench.Node(_bench.Running).Metadata.Image.Topic(topic)!.Partitions[index];

    private IEnumerable<Partition> Partitions() => _bench.Node(_hit).Partitions.All;

    private IEnumerable<LogDirectory> Directories() => Partitions().Select(static one => one.Log.LogDir);

    private void Replace(string disk)
    {
        _bench.Crash(_hit, CrashKind.PowerCut);
        _bench.World.Node(_hit).Disks.First(one => one.Name == disk).Wipe();
        _bench.World.Restart(_hit);
        _bench.Until(() => _bench.IsReady);
    }
}
