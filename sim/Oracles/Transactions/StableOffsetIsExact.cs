using System.Linq;
using Testbed.Foundation;
using Testbed.Models.Histories;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Checks a replica's last stable offset against the committed history. It must not pass a transaction whose
/// marker the replica lacks. It must pass every transaction whose marker is below the high watermark.
/// </summary>
/// <remarks>
/// In between, either value is right. As in Kafka, a replica that has rebuilt its producer state may count a
/// marker above the high watermark. That is safe, because markers follow a committed decision.
/// </remarks>
internal sealed class StableOffsetIsExact(TransactionSteps steps, ReplicaLogs replicas)
{
    public const string PromiseId = "T7";

    public void Check(World world, NodeId node, in PartitionView view)
    {
        if (steps.Partitions.TryGetValue(view.Partition, out var committed)
            && view.Role != "offline"
            && world.Promises.Judges(PromiseId, steps.ExcuseIn(world))
            && Judge(committed, replicas.Of(node, view.Partition), view) is { } problem)
        {
            var words = $"{view.Partition}: the last stable offset is {view.LastStable}, but {problem}";
            world.Fail(new BrokenPromise(PromiseId, words), node);
        }
    }

    internal static string? Judge(CommittedTransactions committed, ReplicaLog log, in PartitionView view)
    {
        var least = view.HighWatermark;
        foreach (var run in committed.Runs)
        {
            if (run.Marker < view.HighWatermark)
            {
                continue;
            }
            least = Offset.Min(least, run.First);
            if (run.First < view.LastStable && run.First >= view.Start && IsOpenIn(committed, log, run))
            {
                return $"{run} is open";
            }
        }
        return view.LastStable < least ? $"no transaction is open below {least}" : null;
    }

    /// <summary>
    /// Whether the replica has the transaction's first batch and no later marker. A follower that has
    /// truncated the marker may have removed that batch by compaction before.
    /// </summary>
    private static bool IsOpenIn(CommittedTransactions committed, ReplicaLog log, TransactionRun run) =>
        log.Find(run.First) is not null
        && !(run.Marker is { } ended && log.WasCompactedWith(run.First, ended))
        && !log.Between(run.First, log.End).Any(batch =>
            committed.Find(batch) is { Marker: not null } marker
            && marker.Batch.Producer.ProducerId == run.Producer);
}
