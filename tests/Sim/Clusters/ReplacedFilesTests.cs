using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>The files of a replica that is copied again stay as long as they may be needed.</summary>
public sealed class ReplacedFilesTests
{
    private static readonly TopicPartition Orders = new("orders", 0);
    private static readonly NodeId Hit = new(2);

    private readonly ClusterBench _bench = new(
        seed: 1, count: 3, settings:
        ["log.scrub.interval.ms=2000", "log.retention.check.interval.ms=1000",
            $"log.dir.reserve.bytes={4 << 20}"]);

    /// <summary>Gives the replica up, and restarts its broker before the new copy can be in sync.</summary>
    public ReplacedFilesTests()
    {
        var topic =
            new NewTopic(Orders.Topic) { Assignment = [[1, 2, 3]], Configs = [new("segment.ms", "500")] };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
        for (var i = 0; i < 3; i++)
        {
            _bench.SendAll(Orders, 3);
            _bench.World.RunForMs(1_000);
        }
        Disk.Tree.FindDirectory("orders-0")!.Live.Remove("00000000000000000003.log");
        _bench.Until(() => Segments is not []);
        Copying(isPossible: false);
        _bench.Crash(Hit, CrashKind.Process);
        _bench.World.Restart(Hit);
        _bench.Until(() => _bench.IsReady);
        _bench.World.RunForMs(3_000);
        Assert.Equal(2, Segments.Count);
    }

    private SimDisk Disk => _bench.World.Node(Hit).Disks[0];

    private List<string> Files => [.. Disk.FilePaths().Where(static it => it.Contains("-stray/"))];

    private List<string> Segments =>
        Files.FindAll(static it => it.EndsWith(".log", StringComparison.Ordinal));

    [Fact]
    public void They_go_when_the_new_copy_is_in_sync_and_the_repair_is_counted()
    {
        Copying(isPossible: true);

        _bench.Until(() => Files is []);

        Assert.Equal(9, _bench.Node(Hit).Partitions.Find(Orders.Topic, 0)!.Log.EndOffset.Value);
        Assert.Equal([new("replica", 1)], _bench.Node(Hit).Directories[0].Repairs.Counts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void They_go_with_their_topic(bool isBrokerDown)
    {
        if (isBrokerDown)
        {
            _bench.Crash(Hit, CrashKind.Process);
            _bench.World.RunForMs(10_000);
        }

        _bench.Run(() => _bench.Admin.DeleteTopics([Orders.Topic], 5_000));

        if (isBrokerDown)
        {
            _bench.World.Restart(Hit);
        }
        _bench.Until(() => !Files.Exists(static it => it.Contains(".replaced")), 10_000);
    }

    [Fact]
    public void Retention_deletes_them()
    {
        _bench.Run(() => _bench.Admin.AlterConfigs(
            ConfigResourceKind.Topic, Orders.Topic, [new("retention.ms", "1000")], 5_000));

        _bench.Until(() => Segments is [], 3_000);

        Assert.NotEmpty(Files);
    }

    /// <summary>A full follower copies nothing.</summary>
    private void Copying(bool isPossible)
    {
        if (isPossible)
        {
            Disk.Volume.Uncrowd();
        }
        else
        {
            Disk.Volume.Crowd(2 << 20);
        }
    }
}
