using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Maintenance.Planning;
using Testbed.Maintenance.Queries;

namespace Testbed.Tests.Runner;

/// <summary>Draws a small cluster with troubles of every kind, and a goal for it.</summary>
internal sealed class LayoutDraw(int seed)
{
    private readonly Random _random = new(seed);

    /// <summary>Draws until the goal is possible.</summary>
    public (ClusterLayout Layout, BalanceGoal Goal, BalancePlan Plan) Planned()
    {
        for (var attempt = 1; ; attempt++)
        {
            var rackCount = _random.Next(4);
            var brokers = Enumerable.Range(1, _random.Next(2, 9)).Select(id => Broker(id, rackCount))
                .ToList();
            var hosts = brokers[.._random.Next(1, brokers.Count + 1)];
            var layout = new ClusterLayout(
                brokers, [.. Enumerable.Range(0, _random.Next(40)).Select(index => Partition(index, hosts))]);
            var goal = Goal(brokers);
            try
            {
                return (layout, goal, ReplicaPlanner.Plan(layout, goal));
            }
            catch (MaintenanceException)
                when (attempt < 100 && (goal.Drains.Count > 0 || goal.Brokers is not null))
            {
                // Only a drain can be impossible.
            }
        }
    }

    private bool OneIn(int count) => _random.Next(count) == 0;

    private BrokerLayout Broker(int id, int rackCount) => new(
        id,
        rackCount == 0 ? null : $"rack-{_random.Next(rackCount)}",
        [.. Enumerable.Range(0, OneIn(12) ? 0 : _random.Next(1, 4)).Select(Directory)]);

    private DirectoryLayout Directory(int index) => new($"/{index}")
    {
        IsOffline = OneIn(15),
        IsCordoned = OneIn(8),
        RoomBytes = OneIn(3) ? _random.Next(-1000, 20_000) : null,
    };

    private PartitionLayout Partition(int index, List<BrokerLayout> hosts)
    {
        var size = OneIn(5) ? 0 : _random.Next(1, OneIn(4) ? 10_000 : 1000);
        var replicas = hosts.OrderBy(_ => _random.Next()).Take(_random.Next(1, 5))
            .Select(it => new ReplicaLayout(it.Id, Path(it), OneIn(6) ? _random.Next(size + 1) : size));
        return new(new($"t{index % 3}", index / 3), [.. replicas])
        {
            HasLeader = !OneIn(50),
            IsMoving = OneIn(30),
        };
    }

    private string? Path(BrokerLayout broker) =>
        broker.IsUp && broker.Directories[_random.Next(broker.Directories.Count)] is { IsOffline: false } one
            ? one.Path
            : null;

    private BalanceGoal Goal(List<BrokerLayout> brokers)
    {
        var some = _random.Next(1, brokers.Count + 1);
        var goal = new BalanceGoal
        {
            TolerancePercent = _random.Next(3) * 10,
            Topics = OneIn(5) ? new HashSet<string> { "t0", "t1" } : null,
        };
        return _random.Next(8) switch
        {
            0 or 1 => goal with { Drains = [new(some)] },
            2 => goal with { Drains = [new(some, "/0")] },
            3 => goal with { Drains = [new(1), new(2, OneIn(2) ? "/0" : null)] },
            4 or 5 => goal with { Brokers = [.. brokers.Where(it => it.Id != some).Select(it => it.Id)] },
            _ => goal,
        };
    }
}
