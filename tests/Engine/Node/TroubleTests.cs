using Testbed.Foundation;
using Testbed.Node.Controller;
using Testbed.Sim;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Xunit;

namespace Testbed.Tests.Engine.Node;

/// <summary>A node reports each replica that is not open, and each task that has stopped.</summary>
public sealed class TroubleTests
{
    private const string FirstSegment = "t-0/00000000000000000000.log";

    private readonly NodeBench _bench = new(
        1,
        "log.dirs=one,two",
        "cordoned.log.dirs=two",
        "log.retention.check.interval.ms=500",
        "offsets.topic.num.partitions=1",
        "offsets.topic.replication.factor=1");

    public TroubleTests()
    {
        _bench.CreateTopic(_bench.Connect(), "t", 1, "segment.ms=1");
        _bench.Write("t", "a");
        _bench.RunForMs(5);
        _bench.Write("t", "b");
    }

    [Fact]
    public void A_minimum_in_the_file_that_the_cluster_ignores_is_a_trouble()
    {
        var bench = new NodeBench(1, "min.insync.replicas=2");
        Assert.Empty(bench.Status.Troubles);
        var lower = new IncrementalAlterConfigsRequest
        {
            Resources =
            [
                new() { ResourceType =
                    4, ResourceName = "", Configs = [new() { Name = "min.insync.replicas", Value = "1" }] },
            ],
        };

        bench.Ask<IncrementalAlterConfigsResponse>(bench.Connect(), lower, 1);
        bench.RunForMs(100);

        Assert.Contains("=2 has no effect", Assert.Single(bench.Status.Troubles).Words);
    }

    [Fact]
    public void An_unreadable_replica_is_not_called_lost()
    {
        RestartRefusing(DiskRequestKind.List, "t-0");

        var request = new DescribeLogDirsRequest { WantsTroubles = true };
        var told = Assert.Single(_bench.Ask<DescribeLogDirsResponse>(_bench.Connect(), request, 5).Troubles);
        Assert.Equal(("replica-offline", "t-0"), (told.Kind, told.Subject));
        Assert.Contains("cannot be listed", told.Words);
        Assert.Contains("keep its files", told.Fix);
        Assert.DoesNotMatch("lost|give up|unclean|away", told.Words + told.Fix);
    }

    [Fact]
    public void Retention_shows_as_stopped_while_it_cannot_read_a_segment()
    {
        RestartRefusing(DiskRequestKind.Open, FirstSegment);
        Assert.StartsWith("old records of t-0 are not removed", Assert.Single(_bench.Status.Troubles).Words);

        _bench.Machine.Disks[0].Faults = null;
        _bench.RunForMs(1_000);
        Assert.Empty(_bench.Status.Troubles);
    }

    [Fact]
    public void A_coordinator_that_cannot_load_shows()
    {
        const string Topic = "__consumer_offsets";
        _bench.Commit("t");
        _bench.Alter(ConfigResourceType.Topic, Topic, "segment.ms=1");
        _bench.Commit("t");

        RestartRefusing(DiskRequestKind.Open, $"{Topic}-0/00000000000000000000.log");

        Assert.Contains(_bench.Status.Troubles, static it => it.Words.Contains($"cannot load {Topic}-0"));
    }

    [Fact]
    public void A_failed_move_shows_until_it_is_cancelled()
    {
        _bench.Alter(ConfigResourceType.Broker, "1", "cordoned.log.dirs=");
        _bench.Machine.Disks[1].Faults = new RefusedRequests(
            IoStatus.NoSpace, static request => request.Path.EndsWith(".log"));

        Assert.Equal(ErrorCode.None, _bench.Move("t", "two"));
        _bench.RunForMs(1_000);
        Assert.StartsWith("t-0 was not moved", Assert.Single(_bench.Status.Troubles).Words);

        Assert.Equal(ErrorCode.None, _bench.Move("t", "one"));
        Assert.Empty(_bench.Status.Troubles);
    }

    [Fact]
    public void The_only_replica_stays_offline_until_its_directory_is_back()
    {
        RestartWithRenamed("t-0", "away");
        Assert.Contains("t-0 is missing", Assert.Single(_bench.Status.Troubles).Words);

        RestartWithRenamed("away", "t-0");
        Assert.Empty(_bench.Status.Troubles);
        Assert.Equal(new Offset(2), Assert.Single(_bench.Status.Replicas).End);
    }

    private void RestartWithRenamed(string from, string to)
    {
        _bench.Stop();
        var entries = _bench.Machine.Disks[0].Tree.Root.Live;
        entries[to] = entries[from];
        entries.Remove(from);
        _bench.Crash(CrashKind.Process);
        _bench.RunForMs(2_000);
    }

    private void RestartRefusing(DiskRequestKind kind, string path)
    {
        Assert.Empty(_bench.Status.Troubles);
        _bench.Stop();
        _bench.Machine.Disks[0].Faults =
            new RefusedRequests(IoStatus.Failed, request => request.Kind == kind && request.Path == path);
        _bench.Crash(CrashKind.Process);
        _bench.RunForMs(2_000);
    }
}
