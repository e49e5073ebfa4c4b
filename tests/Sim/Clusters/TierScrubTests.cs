using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Maintenance.Health;
using Testbed.Maintenance.Queries;
using Testbed.Node.Serving;
using Testbed.Sim;
using Xunit;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A scrub also reads the records that only the object store has.</summary>
public sealed class TierScrubTests
{
    private static readonly TopicPartition Tiered = new("t", 0);
    private static readonly NodeId Leader = new(1);

    private ClusterBench _bench = null!;

    private SimBucket Bucket => _bench.World.Store.Bucket;

    [Theory]
    [InlineData(".log", "damaged")]
    [InlineData(".blocks", "damaged")]
    [InlineData(".log", "missing")]
    public void A_spoilt_object_fails_the_scrub_and_the_health_until_it_is_restored(
        string suffix, string harm)
    {
        Start();
        Assert.Empty(Scrub());
        var (key, sound) = Spoil(suffix, isDeleted: harm == "missing");

        var report = Assert.Single(Scrub());

        Assert.True(report.IsOpen);
        Assert.Equal($"the object {key} is {harm}", report.Words);
        Assert.True(IsReported());
        Bucket.Put(key, sound);
        _bench.World.RunForMs(1_000);
        Assert.False(IsReported());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_background_scrub_reads_the_store_unless_that_is_turned_off(bool isOn)
    {
        Start("log.scrub.interval.ms=20000", $"log.scrub.remote.enable={isOn}".ToLowerInvariant());
        Spoil(".log", isDeleted: false);

        _bench.World.RunForMs(30_000);

        Assert.Equal(isOn, IsReported());
    }

    [Fact]
    public void The_leader_replaces_a_damaged_manifest_so_that_the_next_one_can_read_it()
    {
        Start();
        Spoil(".manifest", isDeleted: false);

        Assert.True(Assert.Single(Scrub()).IsRepaired);

        _bench.Crash(Leader, CrashKind.Process);
        var next = _bench.Node(new NodeId(2));
        _bench.Until(() => next.Tiers.Leaders.Any(static it => it.Served?.Segments.Length > 0));
    }

    [Fact]
    public void A_scrub_of_a_follower_says_that_it_leaves_out_the_store()
    {
        Start();

        var report = Assert.Single(Scrub(broker: 2));

        Assert.True(report is { IsLeftOut: true, IsOpen: false });
        Assert.Contains("remote records", report.Words);
    }

    [Fact]
    public void A_store_that_fails_is_not_called_sound()
    {
        Start();
        _bench.World.Store.Troubles.Add(new(static _ => true, StoreEffect.Failing, 100, 0));

        Assert.Contains(Scrub(), static it => it.IsOpen && it.Words.Contains("the object store fails"));
    }

    private void Start(params string[] settings)
    {
        _bench = new(seed: 3, count: 3, settings:
            ["remote.log.storage.url=file:///simulated", "remote.log.manager.task.interval.ms=200",
                .. settings]);
        var topic = new NewTopic(Tiered.Topic)
        {
            Assignment = [[1, 2, 3]],
            Configs = [new("remote.storage.enable", "true"), new("segment.ms", "500"),
                new("local.retention.ms", "500")],
        };
        _bench.Run(() => _bench.Admin.CreateTopics([topic], 5_000));
        for (var i = 0; i < 4; i++)
        {
            _bench.SendAll(Tiered, 5);
            _bench.World.RunForMs(1_000);
        }
        _bench.Until(() => _bench.Node(Leader).Partitions.Find(Tiered.Topic, 0)!.Log.StartOffset.Value == 20);
        _bench.World.RunForMs(1_000);
    }

    private (string Key, byte[] Sound) Spoil(string suffix, bool isDeleted)
    {
        var key = Bucket.Keys.Last(it => it.EndsWith(suffix, StringComparison.Ordinal));
        var sound = Bucket.Objects[key];
        _ = isDeleted
            ? Bucket.Delete(key)
            : Bucket.Put(key, [.. sound[..^2], (byte)(sound[^2] ^ 1), sound[^1]]);
        return (key, sound);
    }

    private bool IsReported() => _bench.Run(() => HealthCheck.Run(new ClusterQueries(_bench.Cluster)))
        .Problems.Exists(static it => it.Kind == NodeTrouble.ObjectDamaged);

    private List<ScrubReport> Scrub(int? broker = null) =>
        _bench.Run(() => new ClusterScrub(null, broker, 0).Run(new ClusterQueries(_bench.Cluster)));
}
