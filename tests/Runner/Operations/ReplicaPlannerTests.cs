using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Maintenance.Planning;
using Xunit;

namespace Testbed.Tests.Runner;

public sealed class ReplicaPlannerTests
{
    [Theory]
    [InlineData(3, 3, 0)]
    [InlineData(3, 4, 45)]    // a new broker gets its quarter, and nothing else moves
    [InlineData(3, 6, 90)]
    [InlineData(5, 4, 36)]    // only the replicas of the drained broker move
    public void Only_the_necessary_replicas_move(int before, int after, int expectedCopies)
    {
        int[][] current =
        [
            .. Enumerable.Range(0, 60).Select(first => new[] { first, first + 1, first + 2 })
                .Select(replicas => Array.ConvertAll(replicas, one => one % before)),
        ];

        var planned = Plan(current, Racks(after, after));

        Assert.Equal(expectedCopies, planned.Zip(current).Sum(one => one.First.Except(one.Second).Count()));
        Assert.All(
            planned.SelectMany(one => one).CountBy(one => one), one => Assert.Equal(180 / after, one.Value));
        Assert.All(
            planned.CountBy(one => one[0]), one => Assert.InRange(one.Value, 60 / after - 1, 60 / after + 1));
    }

    [Fact]
    public void Any_plan_keeps_the_factor_spans_the_racks_and_needs_no_second_plan()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var brokers = random.Next(1, 8);
            var racks = Racks(brokers, random.Next(1, brokers + 1));
            int[][] current =
            [
                .. Enumerable.Range(0, random.Next(40)).Select(_ =>
                    Enumerable.Range(0, 9).OrderBy(_ => random.Next()).Take(random.Next(1, brokers + 1))
                        .ToArray()),
            ];

            var planned = Plan(current, racks);

            Assert.Equal(current.Select(one => one.Length), planned.Select(one => one.Distinct().Count()));
            Assert.All(planned, replicas => Assert.Equal(
                Math.Min(replicas.Count, racks.Values.Distinct().Count()),
                replicas.DistinctBy(one => racks[one]).Count()));
            Assert.Equal(planned, Plan(planned, racks));
        }
    }

    private static List<IReadOnlyList<int>> Plan(
        IEnumerable<IReadOnlyList<int>> current, SortedDictionary<int, string> racks)
    {
        var brokers = Enumerable.Range(0, 9)
            .Select(id => new BrokerLayout(id, racks.GetValueOrDefault(id), [new("/data")]));
        var partitions = current.Select((replicas, index) =>
            new PartitionLayout(
                new("t", index), [.. replicas.Select(id => new ReplicaLayout(id, "/data", 1))]));
        var goal = new BalanceGoal { Brokers = [.. racks.Keys], IsByCount = true };
        return
        [
            .. ReplicaPlanner.Plan(new([.. brokers], [.. partitions]), goal).After
                .Select(it => (IReadOnlyList<int>)[.. it.Replicas.Select(one => one.Broker)]),
        ];
    }

    private static SortedDictionary<int, string> Racks(int brokers, int racks) =>
        new(Enumerable.Range(0, brokers).ToDictionary(one => one, one => $"rack-{one % racks}"));
}
