using System;
using System.Collections.Generic;
using System.Linq;

namespace Testbed.Maintenance.Planning;

/// <summary>Says what a finished plan leaves undone.</summary>
internal static class BalanceWarnings
{
    public static IEnumerable<string> Of(
        List<DraftBroker> brokers, List<DraftPartition> partitions, BalanceGoal goal)
    {
        if (partitions.Count(static one => one.Layout.IsMoving) is > 0 and var movingCount)
        {
            yield return $"running moves are left alone, and count as complete (partitions: {movingCount})";
        }
        foreach (var broker in brokers.Where(static one => !one.Layout.IsUp && !one.IsDrained))
        {
            yield return $"broker {broker.Id} is down, so it keeps its replicas and gets none. Start it, or "
                + $"empty it with --drain {broker.Id}";
        }
        if (partitions.Find(static one => one.HasNewBroker && one.Replicas.Any(it => it.Directory is null))
            is { } waiting)
        {
            yield return $"partitions such as {waiting.Layout.Name} keep an offline replica, and their "
                + "moves end only after its return";
        }
        foreach (var warning in brokers.Select(one => OfDrain(one, goal)).OfType<string>())
        {
            yield return warning;
        }
        if (goal is { Drains: [], IsByCount: false }
            && Outliers(brokers, goal.TolerancePercent) is [_, ..] ids)
        {
            yield return $"brokers stay more than {goal.TolerancePercent} % from the mean (ids "
                + $"{string.Join(',', ids)}). No further move helps, because of large partitions, racks, "
                + "cordons, free space or replicas that must stay";
        }
    }

    private static string? OfDrain(DraftBroker broker, BalanceGoal goal)
    {
        var drained = broker.Directories.FindAll(one => broker.IsDrained || one.IsDrained);
        var left = broker.IsDrained ? broker.ReplicaCount : drained.Sum(static one => one.ReplicaCount);
        if (left > 0)
        {
            return $"the drain of broker {broker.Id} leaves replicas of other topics (replicas: {left}). To "
                + "move them too, leave out --topics-to-move-json-file";
        }
        var paths = drained.Where(static one => one.Layout is { IsCordoned: false, IsOffline: false })
            .Select(static one => one.Layout.Path).ToList();
        return paths.Count == 0 || goal.Drains.Count == 0 ? null
            : $"new partitions may still be placed in {string.Join(", ", paths)} of broker {broker.Id}. To "
                + $"prevent that, set cordoned.log.dirs with testbed configs --alter --broker {broker.Id}";
    }

    private static List<int> Outliers(List<DraftBroker> brokers, int tolerancePercent)
    {
        var members = brokers.FindAll(static one => one.IsMember);
        var mean = members.Sum(static one => one.Bytes) / Math.Max(1, members.Count);
        var slack = (Int128)mean * tolerancePercent / 100;
        return [.. members.Where(one => Math.Abs(one.Bytes - mean) > slack).Select(static one => one.Id)];
    }
}
