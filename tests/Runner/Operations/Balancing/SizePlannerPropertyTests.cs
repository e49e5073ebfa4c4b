using System.Collections.Generic;
using System.Linq;
using FsCheck;
using Testbed.Maintenance.Planning;
using Testbed.Runner.Commands.Partitions;
using Testbed.Tests.Shared;
using Xunit;

namespace Testbed.Tests.Runner;

public sealed class SizePlannerPropertyTests
{
    private const int Runs = 1000;

    [SeededProperty(MaxTest = Runs)]
    public void A_partition_keeps_its_number_of_brokers_and_racks(DoNotSize<int> seed)
    {
        var (layout, _, plan) = new LayoutDraw(seed.Item).Planned();

        Assert.Equal(layout.Partitions.Select(one => one.Name).Order(), plan.After.Select(one => one.Name));
        Assert.All(plan.Before.Zip(plan.After), pair =>
        {
            Assert.Equal(pair.First.Replicas.Count, pair.Second.Replicas.Count);
            Assert.Distinct(pair.Second.Replicas.Select(one => one.Broker));
            Assert.True(RackCount(pair.Second) >= RackCount(pair.First));
        });

        int RackCount(PartitionLayout partition) =>
            partition.Replicas.DistinctBy(one => layout.Brokers[one.Broker - 1].Rack).Count();
    }

    [SeededProperty(MaxTest = Runs)]
    public void Replicas_go_only_to_open_directories_with_room(DoNotSize<int> seed)
    {
        var (layout, _, plan) = new LayoutDraw(seed.Item).Planned();

        Assert.All(plan.Moves.GroupBy(one => (one.Broker, one.Path)), arrivals =>
        {
            var directory = Assert.Single(
                layout.Brokers[arrivals.Key.Broker - 1].Directories, one => one.Path == arrivals.Key.Path);
            Assert.False(directory.IsOffline || directory.IsCordoned);
            Assert.InRange(arrivals.Sum(one => one.SizeBytes), 0, directory.RoomBytes ?? long.MaxValue);
        });
    }

    [SeededProperty(MaxTest = Runs)]
    public void A_drain_moves_exactly_the_drained_replicas(DoNotSize<int> seed)
    {
        var (_, goal, plan) = new LayoutDraw(seed.Item).Planned();

        Assert.Empty(Drained(plan.After));
        Assert.True(goal.Drains.Count == 0 || Drained(plan.Before).Count() == plan.Moves.Count());

        IEnumerable<ReplicaLayout> Drained(IEnumerable<PartitionLayout> partitions) => partitions
            .Where(one => goal.Topics?.Contains(one.Name.Topic) != false).SelectMany(one => one.Replicas)
            .Where(one => goal.Brokers?.Contains(one.Broker) == false
                || goal.Drains.Any(it => it.Broker == one.Broker && (it.Path ?? one.Path) == one.Path));
    }

    [SeededProperty(MaxTest = Runs)]
    public void Running_moves_and_other_topics_stay_and_each_entry_moves_a_replica(DoNotSize<int> seed)
    {
        var (_, goal, plan) = new LayoutDraw(seed.Item).Planned();

        var proposed = new BalanceReport(plan).Proposed();
        Assert.All(plan.Before.Zip(plan.After).Where(pair => proposed.ContainsKey(pair.First.Name)), pair =>
        {
            Assert.False(pair.First.IsMoving);
            Assert.True(goal.Topics?.Contains(pair.First.Name.Topic) != false);
            Assert.NotEmpty(pair.Second.Replicas.Except(pair.First.Replicas));
        });
    }

    [SeededProperty(MaxTest = Runs)]
    public void Without_a_drain_the_fullest_broker_does_not_grow(DoNotSize<int> seed)
    {
        var (layout, _, _) = new LayoutDraw(seed.Item).Planned();

        var plan = ReplicaPlanner.Plan(layout, new());

        Assert.InRange(plan.BytesAfter().Max(), 0, (plan with { After = plan.Before }).BytesAfter().Max());
    }

    /// <summary>The disks get no room back here, because freed room can allow further moves.</summary>
    [SeededProperty(MaxTest = Runs)]
    public void A_second_plan_moves_nothing(DoNotSize<int> seed)
    {
        var (layout, goal, plan) = new LayoutDraw(seed.Item).Planned();
        var arrived = plan.Moves.ToLookup(one => (one.Broker, one.Path), one => one.SizeBytes);
        var brokers = layout.Brokers.Select(broker => broker with
        {
            Directories =
            [
                .. broker.Directories.Select(one =>
                    one with { RoomBytes = one.RoomBytes - arrived[(broker.Id, one.Path)].Sum() }),
            ],
        });

        Assert.Empty(ReplicaPlanner.Plan(new([.. brokers], plan.After), goal).Changes);
    }

    [SeededProperty(MaxTest = Runs)]
    public void The_order_of_brokers_and_partitions_has_no_effect(DoNotSize<int> seed)
    {
        var (layout, goal, plan) = new LayoutDraw(seed.Item).Planned();

        var reversed = new ClusterLayout([.. layout.Brokers.Reverse()], [.. layout.Partitions.Reverse()]);

        Assert.Equal(plan.Text(), ReplicaPlanner.Plan(reversed, goal).Text());
    }
}
