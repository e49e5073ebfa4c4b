using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Boot;
using Testbed.Node.Controller;
using Testbed.Sim;
using Xunit;
using static Testbed.Tests.Sim.Clusters.MachineBench;

namespace Testbed.Tests.Sim.Clusters;

/// <summary>A second process with a node's id is refused while the first runs, and only then.</summary>
public sealed class CopiedDiskTests
{
    private const string IsCopy = "one of the two has a copy of the other's disks";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_copy_of_a_running_broker_ends_and_changes_nothing(bool isOfStoppedBroker)
    {
        var bench = new MachineBench(isDynamic: false);
        if (isOfStoppedBroker)
        {
            bench.Stop(OnlyBroker);
        }
        var disks = bench.Snapshot(OnlyBroker);
        if (isOfStoppedBroker)
        {
            bench.Start(OnlyBroker);
            bench.AwaitServing(OnlyBroker);
        }
        var before = Registration(bench, OnlyBroker);

        var copy = bench.Add(14, Controllers, disks);
        bench.Until(() => copy.Problem is not null || copy.IsBooted);

        Assert.Contains(IsCopy, copy.Problem);
        Assert.Equal(before, Registration(bench, OnlyBroker));
    }

    [Fact]
    public void A_refused_copy_does_not_take_over_later_until_an_operator_allows_that()
    {
        var bench = new MachineBench(isDynamic: false);
        var copy = bench.Add(14, Controllers, bench.Snapshot(OnlyBroker));
        bench.Until(() => copy.Problem is not null);
        bench.Crash(OnlyBroker);

        bench.Crash(14, CrashKind.PowerCut);
        bench.Start(14);
        bench.Until(() => copy.Problem is not null || copy.IsBooted);
        Assert.Contains($"delete data/{RefusedCopy.FileName}", copy.Problem);

        bench.Crash(14);
        bench.FirstDisk(14).Tamper(RefusedCopy.FileName, null);
        bench.Start(14);
        bench.AwaitServing(14);
    }

    /// <summary>The broker is the last one in the ISR, so the controller would elect its copy.</summary>
    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    [InlineData(true, 1)]
    public void An_outdated_copy_turns_no_partition_back_unless_allowed(bool isOfStoppedBroker, int replicas)
    {
        var bench = new MachineBench(isDynamic: false);
        var follower = Follower(bench);
        bench.CreateTopic("t", replicas == 1 ? [OnlyBroker] : [OnlyBroker, follower]);
        var disks = bench.Snapshot(OnlyBroker);
        bench.Stop(OnlyBroker);
        disks = isOfStoppedBroker ? bench.Snapshot(OnlyBroker) : disks;
        bench.Start(OnlyBroker);
        bench.AwaitServing(OnlyBroker);
        bench.World.RunForMs(2_000);
        bench.Stop(follower);
        bench.Stop(OnlyBroker);

        var copy = bench.Add(14, Controllers, disks);
        bench.Until(() => copy.Problem is not null || copy.IsBooted);
        Assert.Contains("has run since these directories were saved or copied: data, more", copy.Problem);

        bench.Crash(14);
        bench.FirstDisk(14).Tamper(RefusedCopy.FileName, null);
        bench.Start(14);
        bench.AwaitServing(14);
    }

    [Fact]
    public void A_new_controller_also_refuses_the_copy_of_a_broker()
    {
        var bench = new MachineBench(isDynamic: false);
        var (leader, epoch) = (bench.LeaderAt(OnlyBroker), Registration(bench, OnlyBroker).Epoch);
        var copy = bench.Add(14, Controllers, bench.Snapshot(OnlyBroker));
        bench.World.RunForMs(500);

        bench.Crash(leader);
        bench.Until(() => copy.Problem is not null || copy.IsBooted);

        Assert.Contains(IsCopy, copy.Problem);
        Assert.Equal(epoch, Registration(bench, OnlyBroker).Epoch);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void The_copy_of_a_running_controller_ends_and_changes_nothing(bool isDynamic, bool isOfLeader)
    {
        var bench = new MachineBench(isDynamic);
        var original = isOfLeader ? bench.LeaderAt(OnlyBroker) : Follower(bench);
        var end = bench[OnlyBroker].Node.Metadata.Image.AppliedEnd;

        var copy = bench.Add(10 + original, Controllers, bench.Snapshot(original));
        bench.Until(() => copy.Problem is not null || copy.IsBooted);
        bench.World.RunForMs(3_000);

        Assert.Contains(IsCopy, copy.Problem);
        Assert.Equal(end, bench[OnlyBroker].Node.Metadata.Image.AppliedEnd);
    }

    /// <summary>On a busy machine, the refusal arrives while the quorum is still being opened.</summary>
    [Fact]
    public void The_copy_of_a_controller_also_ends_if_its_start_is_slower_than_the_refusal()
    {
        var bench = new MachineBench(isDynamic: false, postDelayMsMax: 5);
        var (original, hasRaced) = (Follower(bench), false);

        for (var number = 10 + original; number < 1_000 && !hasRaced; number += 10)
        {
            var refusals = bench.World.Trace.Marks.GetValueOrDefault("copy-refused");
            var copy = bench.Add(number, Controllers, bench.Snapshot(original));
            bench.World.RunWhile(
                () => bench.World.Trace.Marks.GetValueOrDefault("copy-refused") == refusals,
                bench.World.Now.PlusMs(SessionMs));
            hasRaced = copy.Node.Quorum is null;
            bench.Until(() => copy.Problem is not null || copy.IsBooted);
            Assert.Contains(IsCopy, copy.Problem);
            bench.Crash(number);
        }

        Assert.True(hasRaced);
    }

    /// <summary>The two remaining processes would be a majority, if the copy's vote counted.</summary>
    [Fact]
    public void The_copy_of_a_controller_gets_no_vote()
    {
        var bench = new MachineBench(isDynamic: true);
        var (leader, original) = (bench.LeaderAt(OnlyBroker), Follower(bench));
        var disks = bench.Snapshot(original);
        bench.Crash(leader, CrashKind.PowerCut);

        var copy = bench.Add(10 + original, Controllers, disks, "controller.quorum.fetch.timeout.ms=100");
        bench.Until(() => copy.Problem is not null || copy.IsBooted);

        Assert.Contains(IsCopy, copy.Problem);
        Assert.DoesNotContain("controller-began", copy.Events);
    }

    [Fact]
    public void An_empty_disk_with_the_id_of_a_running_voter_waits_until_that_voter_has_ended()
    {
        var bench = new MachineBench(isDynamic: true);
        var original = Follower(bench);
        var voters = $"{bench[OnlyBroker].Node.Quorum!.Voters}";

        var next = bench.Add(10 + original, Controllers, null, "controller.quorum.auto.join.enable=true");
        bench.World.RunForMs(20_000);
        Assert.Equal(voters, $"{bench[OnlyBroker].Node.Quorum!.Voters}");
        Assert.Contains("node-id-in-use", next.Events);

        bench.Crash(original);
        bench.AwaitServing(next.Number);
        bench.Until(() => bench[OnlyBroker].Node.Quorum!.Voters.Has(next.Node.Quorum!.Self));
    }

    /// <summary>The remount leaves no proof on the disk, and the port is never found closed.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_killed_node_returns_at_once_because_its_connections_have_closed(bool isController)
    {
        var bench = new MachineBench(isDynamic: false);
        var killed = isController ? Follower(bench) : OnlyBroker;

        bench.Crash(killed);
        bench.FirstDisk(killed).Remount();
        bench.Start(killed);

        Assert.InRange(bench.AwaitServing(killed), 0, 1_500);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void After_a_silent_death_a_node_returns_at_a_new_address_within_the_timeout(bool isController)
    {
        var bench = new MachineBench(isDynamic: true);
        var dead = isController ? Follower(bench) : OnlyBroker;
        bench.Crash(dead, CrashKind.PowerCut);

        var moved = bench.Add(10 + dead, Controllers, bench.Snapshot(dead));

        Assert.InRange(bench.AwaitServing(moved.Number), 0, SessionMs + 2_000);
        Assert.Equal($"n{moved.Number}", Registration(bench, moved.Number).Host);
    }

    /// <summary>The paused broker has lost its session, so the controller cannot refuse the other.</summary>
    [Fact]
    public void A_broker_registers_again_after_a_process_that_has_died_before_it_was_unfenced()
    {
        var bench = new MachineBench(isDynamic: false);
        var disks = bench.Snapshot(OnlyBroker);
        bench.World.Node(new NodeId(OnlyBroker)).Pause(bench.World.Now.PlusMs(12_000));
        bench.World.RunForMs(10_000);
        bench.Add(14, Controllers, disks);
        var leader = bench[bench.LeaderAt(1)].Node;
        var limit = bench.World.Now.PlusMs(1_000);
        bench.World.RunWhile(() => HostOf(leader.Metadata.Image, OnlyBroker) != "n14", limit);
        bench.Crash(14, CrashKind.PowerCut);
        Assert.Equal("n14", HostOf(leader.Metadata.Image, OnlyBroker));

        bench.Until(() => HostOf(leader.Metadata.Image, OnlyBroker) == "n4");

        bench.AwaitServing(OnlyBroker);
        Assert.Contains("registration-superseded", bench.World.Trace.Marks.Keys);
    }

    private static int Follower(MachineBench bench) =>
        Controllers.First(it => it != bench.LeaderAt(OnlyBroker));

    private static (long Epoch, bool IsFenced, string Host) Registration(MachineBench bench, int machine)
    {
        var image = bench[machine].Node.Metadata.Image;
        var broker = image.Broker(new NodeId(machine % 10))!;
        return (broker.Epoch, broker.IsFenced, HostOf(image, machine % 10));
    }

    private static string HostOf(MetadataImage image, int broker) =>
        image.Broker(new NodeId(broker))!.Endpoints[0].Address.Host;
}
