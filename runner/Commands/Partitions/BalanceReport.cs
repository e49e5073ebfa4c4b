using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Planning;
using Testbed.Runner.Commands.Terminal;

namespace Testbed.Runner.Commands.Partitions;

/// <summary>Shows a plan's assignments, and the load of each broker and directory with it.</summary>
internal sealed class BalanceReport(BalancePlan plan)
{
    private readonly Loads _before = new(plan.Before);
    private readonly Loads _after = new(plan.After);
    private readonly List<ReplicaLayout> _moves = [.. plan.Moves];

    private long BytesToCopy => _moves.Sum(static one => one.SizeBytes);

    /// <summary>Returns the assignment of the partitions that change.</summary>
    public SortedDictionary<TopicPartition, ReplicaList> Proposed() => Differences(plan.Changes);

    /// <summary>Returns the assignment that undoes the moves.</summary>
    public SortedDictionary<TopicPartition, ReplicaList> Current() =>
        Differences(plan.Changes.Select(static one => (one.Second, one.First)));

    public IEnumerable<string> Lines()
    {
        string[] headings = ["MB", "MB-AFTER", "REPLICAS", "REPLICAS-AFTER"];
        var brokers = new TextTable(["BROKER", "RACK", .. headings, "LEADERS", "LEADERS-AFTER"]);
        var directories = new TextTable(["BROKER", "DIRECTORY", .. headings]);
        foreach (var (id, rack, paths) in plan.Brokers)
        {
            string[] leaders = [$"{_before.LeaderCount(id)}", $"{_after.LeaderCount(id)}"];
            brokers.Add([$"{id}", rack ?? "-", .. Cells(id, null), .. leaders]);
            foreach (var directory in paths.Count > 1 ? paths : [])
            {
                directories.Add([$"{id}", directory.Path, .. Cells(id, directory.Path)]);
            }
        }
        var replicaCount = plan.Before.Sum(static one => one.Replicas.Count);
        var total = _moves.Count == 0
            ? "the proposal moves nothing"
            : $"the proposal moves {_moves.Count} of {replicaCount} replicas, and copies "
                + $"{BytesToCopy / 1e6:F1} MB";
        return directories.Lines().ToList() is [_, ..] more
            ? [.. brokers.Lines(), "", .. more, "", total]
            : [.. brokers.Lines(), "", total];
    }

    /// <summary>Returns the member that a reassignment file has beside its partitions.</summary>
    public object Json() => new
    {
        Moves = _moves.Count,
        BytesToCopy,
        Brokers = plan.Brokers.Select(broker => new
        {
            Broker = broker.Id,
            broker.Rack,
            Before = JsonOf(_before, broker.Id, null),
            After = JsonOf(_after, broker.Id, null),
            LogDirs = broker.Directories.Select(directory => new
            {
                LogDir = directory.Path,
                Before = JsonOf(_before, broker.Id, directory.Path),
                After = JsonOf(_after, broker.Id, directory.Path),
            }),
        }),
        plan.Warnings,
    };

    /// <summary>Names a directory only for a replica that moves, and whose broker has several.</summary>
    private SortedDictionary<TopicPartition, ReplicaList> Differences(
        IEnumerable<(PartitionLayout From, PartitionLayout To)> changes)
    {
        var several = plan.Brokers.Where(static one => one.Directories.Count > 1)
            .Select(static one => one.Id).ToHashSet();
        return new(changes.ToDictionary(static one => one.To.Name, one => new ReplicaList(
            [.. one.To.Replicas.Select(static it => it.Broker)],
            [.. one.To.Replicas.Select(it => PathOf(it, one.From) ?? ReplicaList.AnyDirectory)])));

        string? PathOf(ReplicaLayout replica, PartitionLayout from) =>
            several.Contains(replica.Broker) && !from.Replicas.Contains(replica) ? replica.Path : null;
    }

    private string[] Cells(int broker, string? path)
    {
        var (before, after) = (_before.Of(broker, path), _after.Of(broker, path));
        return [$"{before.Bytes / 1e6:F1}", $"{after.Bytes / 1e6:F1}", $"{before.Count}", $"{after.Count}"];
    }

    private static object JsonOf(Loads loads, int broker, string? path)
    {
        var (bytes, count) = loads.Of(broker, path);
        return path is null
            ? new { Bytes = bytes, Replicas = count, Leaders = loads.LeaderCount(broker) }
            : new { Bytes = bytes, Replicas = count };
    }

    private sealed class Loads(IReadOnlyList<PartitionLayout> partitions)
    {
        private readonly ILookup<int, ReplicaLayout> _replicas =
            partitions.SelectMany(static one => one.Replicas).ToLookup(static one => one.Broker);
        private readonly Dictionary<int, int> _leaders =
            partitions.CountBy(static one => one.Replicas[0].Broker).ToDictionary();

        public int LeaderCount(int broker) => _leaders.GetValueOrDefault(broker);

        /// <summary>A null path stands for the whole broker.</summary>
        public (long Bytes, int Count) Of(int broker, string? path)
        {
            var held = _replicas[broker].Where(one => path is null || one.Path == path).ToList();
            return (held.Sum(static one => one.SizeBytes), held.Count);
        }
    }
}
