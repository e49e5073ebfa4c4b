using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;
using Testbed.Node.Coordinators;
using Testbed.Node.Transactions;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks that a new transaction coordinator starts with the latest record of each transactional id in its
/// log, although the log may have been compacted.
/// </summary>
internal sealed class LoadedStateIsLogged(TransactionSteps steps, ReplicaLogs replicas) : IOracle
{
    public const string PromiseId = "T9";

    // By partition, the transactional ids that a coordinator has written.
    private readonly SortedDictionary<TopicPartition, SortedSet<string>> _ids = [];

    AppendEvents IOracle.Reads => AppendEvents.None;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        if (happened is TransactionWritten written)
        {
            _ids.TryAdd(written.Partition, new SortedSet<string>(StringComparer.Ordinal));
            _ids[written.Partition].Add(written.Id);
        }
        else if (happened is TransactionsLoaded loaded && !steps.IsSkipped
            && world.Promises.Judges(PromiseId, steps.ExcuseIn(world)))
        {
            Check(world, node, loaded);
        }
    }

    private void Check(World world, NodeId node, in TransactionsLoaded loaded)
    {
        var log = replicas.Of(node, loaded.Partition);
        if (!steps.IsCommittedIn(log, loaded.Partition))
        {
            return;    // a newer leader has committed more, so this coordinator can commit nothing
        }
        var uncommitted = log.Between(steps.CommittedEnd(loaded.Partition), log.End)
            .SelectMany(batch => steps.States.Of(batch))
            .ToList();
        foreach (var id in _ids.GetValueOrDefault(loaded.Partition) ?? new(StringComparer.Ordinal))
        {
            var index = uncommitted.FindLastIndex(one => one.Id == id);
            var logged = Text(index < 0 ? steps.Entries.GetValueOrDefault(id) : uncommitted[index].Entry);
            var live = Text(loaded.Table.Find(id));
            if (live != logged)
            {
                var words = $"the coordinator of '{id}' has loaded {live}, but its log has {logged}";
                world.Fail(new BrokenPromise(PromiseId, words), node);
            }
        }
    }

    public static string Text(TransactionEntry? entry) => entry is null
        ? "no state"
        : $"{entry.Status} of producer {entry.Producer} (before {entry.Previous}, next {entry.Issued}, "
            + $"version 2: {entry.IsVersion2}, since {entry.StartedMs} for {entry.TimeoutMs} ms) "
            + $"with [{string.Join(' ', entry.Partitions)}] at {entry.UpdatedMs}";
}
