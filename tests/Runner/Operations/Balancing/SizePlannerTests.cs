using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Maintenance.Planning;
using Testbed.Maintenance.Queries;
using Testbed.Runner.Commands.Partitions;
using Xunit;
using static Testbed.Tests.Runner.Layouts;

namespace Testbed.Tests.Runner;

public sealed class SizePlannerTests
{
    [Theory]
    [InlineData(0, 45)]
    [InlineData(10, 43)]    // within half of the tolerance
    public void A_new_broker_gets_its_share_and_nothing_else_moves(int tolerance, int expectedMoves)
    {
        var plan = Plan(Brokers("...."), Striped(3, Same(60, 1000)), new() { TolerancePercent = tolerance });

        Assert.Equal(Enumerable.Repeat(4, expectedMoves), plan.Moves.Select(static one => one.Broker));
        Assert.All(plan.LeadersAfter(), static count => Assert.InRange(count, 14, 16));
        Assert.Empty(plan.Warnings);
    }

    [Fact]
    public void One_large_move_is_preferred_to_many_small_ones()
    {
        var plan = Plan(Brokers(".."), Topic("t", [1], [500, .. Same(50, 10)]));

        Assert.Equal(new ReplicaLayout(2, "/a", 500), Assert.Single(plan.Moves));
    }

    [Fact]
    public void Equal_numbers_of_replicas_do_not_hide_unequal_bytes()
    {
        List<PartitionLayout> all = [.. Topic("big", [1], Same(4, 100)), .. Topic("idle", [2], Same(4, 0))];

        Assert.Equal([200, 200], Plan(Brokers(".."), all).BytesAfter());
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(5, 7)]
    public void The_tolerance_decides_whether_a_cluster_is_balanced(int tolerance, int expectedMoves)
    {
        List<PartitionLayout> all = [.. Topic("a", [1], Same(109, 100)), .. Topic("b", [2], Same(91, 100))];

        var plan = Plan(Brokers(".."), all, new() { TolerancePercent = tolerance });

        Assert.Equal(expectedMoves, plan.Moves.Count());
    }

    [Fact]
    public void A_partition_that_outweighs_all_others_causes_a_warning_and_no_moves()
    {
        var plan = Plan(Brokers(".."), Topic("t", [1], [1_000_000_000, .. Same(50, 10)]));

        Assert.Empty(plan.Moves);
        Assert.Contains("more than 10 % from the mean (ids 1,2)", Assert.Single(plan.Warnings));
    }

    [Fact]
    public void A_new_broker_shares_only_with_its_rack_if_each_rack_has_one_replica()
    {
        var plan = Plan(Brokers("abca"), Striped(3, Same(10, 100)));

        Assert.Equal([500, 1000, 1000, 500], plan.BytesAfter());
    }

    [Fact]
    public void Two_replicas_in_each_of_two_racks_do_not_become_three_and_one()
    {
        var plan = Plan(Brokers("aabba"), Topic("t", [1, 2, 3, 4], Same(9, 100)));

        Assert.Equal([600, 600, 900, 900, 600], plan.BytesAfter());
    }

    [Fact]
    public void A_new_broker_with_a_few_large_partitions_does_not_lead_them_all()
    {
        var plan = Plan(Brokers("...."), Striped(3, [.. Same(12, 1_000_000), .. Same(300, 10)]));

        Assert.Equal((9, 3), (plan.CountsAfter()[3], plan.LeadersAfter()[3]));
    }

    [Fact]
    public void Other_topics_stay_but_their_bytes_count()
    {
        List<PartitionLayout> all = [.. Topic("free", [1], Same(4, 10)), .. Topic("fixed", [1], Same(4, 10))];

        var plan = Plan(Brokers(".."), all, new() { Topics = new HashSet<string> { "free" } });

        Assert.Equal(
            Enumerable.Repeat("free", 4),
            new BalanceReport(plan).Proposed().Keys.Select(static one => one.Topic));
    }

    [Fact]
    public void A_broker_is_filled_only_as_far_as_it_has_room()
    {
        var brokers = Brokers("..");
        brokers[1] = new(2, null, [new("/a") { RoomBytes = 250 }]);

        Assert.Equal([800, 200], Plan(brokers, Topic("t", [1], Same(10, 100))).BytesAfter());
    }

    [Fact]
    public void A_broker_that_is_missing_from_the_list_is_emptied()
    {
        var plan = Plan(Brokers("..."), Topic("t", [1], Same(6, 100)), new() { Brokers = [2, 3] });

        Assert.Equal([0, 300, 300], plan.BytesAfter());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_drain_spreads_empty_and_tiny_partitions_by_their_number(long size)
    {
        List<PartitionLayout> all = [.. Topic("big", [2], 1_000_000), .. Topic("idle", [1], Same(29, size))];

        var plan = Plan(Brokers("...."), all, Drain("1"));

        Assert.Equal([0, 10, 10, 10], plan.CountsAfter());
    }

    [Fact]
    public void A_drain_fills_the_emptiest_broker_and_moves_nothing_else()
    {
        List<PartitionLayout> all = [.. Topic("a", [1], 300, 200), .. Topic("b", [2], Same(20, 100))];

        var plan = Plan(Brokers("..."), all, Drain("1"));

        Assert.Equal([0, 2000, 500], plan.BytesAfter());
        Assert.Contains("set cordoned.log.dirs", Assert.Single(plan.Warnings));
    }

    [Fact]
    public void A_drained_directory_goes_to_the_other_directories_of_its_broker()
    {
        var brokers = Brokers("..");
        brokers[0] = new(1, null, [new("/a"), new("/b"), new("/c"), new("/d") { IsCordoned = true }]);

        var plan = Plan(brokers, Topic("t", [2, 1], 300, 200, 100), Drain("1:/a/"));

        Assert.Equal(
            ["2,1 any,/b", "2,1 any,/c", "2,1 any,/c"],
            new BalanceReport(plan).Proposed().Values.Select(static one =>
                $"{string.Join(',', one.Replicas)} {string.Join(',', one.Directories)}"));
        Assert.All(new BalanceReport(plan).Current().Values, static one =>
            Assert.Equal(["any", "/a"], one.Directories));
    }

    [Theory]
    [InlineData("9", "the cluster has no broker 9; its brokers are 1,2,3,4,5")]
    [InlineData("1:/x", "no such log directory. Name one of /a, /b, /c")]
    [InlineData("1:/c", "the directory is offline")]
    [InlineData("5:/a", "the broker is down. Start it, or move its replicas to other brokers with --drain 5")]
    [InlineData("1:/a", "t-0 cannot leave /a of broker 1: no other directory of the broker has room")]
    [InlineData("2:/a", "no other directory that is online and not cordoned")]
    [InlineData("2", "it would span 1 of its 2 racks, because no broker in rack b can take it")]
    [InlineData("2,3", "all directories of broker 4 are cordoned or offline")]
    [InlineData("2,3,4", "no further broker is available for its 2 replicas")]
    public void An_impossible_drain_says_why(string drain, string expected)
    {
        var brokers = Brokers("abab.");
        brokers[0] = new(1, "a", [new("/a"), new("/b") { RoomBytes = 99 }, new("/c") { IsOffline = true }]);
        brokers[3] = new(4, "b", [new("/a") { IsCordoned = true }]);
        brokers[4] = new(5, "b", []);

        Assert.Contains(expected, Refusal(brokers, Topic("t", [1, 2], 100), drain));
    }

    [Fact]
    public void A_drain_needs_room_a_leader_and_the_end_of_running_moves()
    {
        var (brokers, partition) = (Brokers(".."), Partition("t", 0, 5_000_000, [1]));

        Assert.Contains("no leader", Refusal(brokers, [partition with { HasLeader = false }], "1"));
        Assert.Contains("--cancel", Refusal(brokers, [partition with { IsMoving = true }], "1"));
        brokers[1] = new(2, null, [new("/a") { RoomBytes = 4_999_999 }]);
        Assert.Contains("broker 2 would have no room for its 5.0 MB", Refusal(brokers, [partition], "1"));
    }

    [Theory]
    [InlineData("abcabcabcabcabc")]
    [InlineData("abcabcabcabcaaa")]    // the racks forbid most moves
    public void Twenty_thousand_partitions_are_planned(string racks)
    {
        var random = new Random(1);
        var all = Striped(12, Same(20_000, 0).Select(_ => (long)Math.Pow(10, 6 + (4 * random.NextDouble()))));

        var plan = Plan(Brokers(racks), all);

        var inRack = plan.BytesAfter().Where((_, index) => racks[index] == 'a').ToList();
        Assert.InRange((double)inRack.Max() / inRack.Min(), 1, 1.11);
        Assert.InRange(plan.Moves.Sum(static one => one.SizeBytes), 0, plan.BytesAfter()[12..].Sum() * 1.01);
        Assert.InRange(plan.Moves.Count(), 1, 3000);    // a fifth of the replicas would be 12,000
        Assert.Empty(Plan(Brokers(racks), [.. plan.After]).Moves);
    }

    private static IEnumerable<long> Same(int count, long size) => Enumerable.Repeat(size, count);

    private static BalancePlan Plan(
        List<BrokerLayout> brokers, List<PartitionLayout> partitions, BalanceGoal? goal = null) =>
        ReplicaPlanner.Plan(new(brokers, partitions), goal ?? new());

    private static string Refusal(
        List<BrokerLayout> brokers, List<PartitionLayout> partitions, string drain) =>
        Assert.Throws<MaintenanceException>(() => Plan(brokers, partitions, Drain(drain))).Message;
}
