using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Models.Histories;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;
using Testbed.Sim.Plans;
using Testbed.Sim.Workloads;

namespace Testbed.Sim.Runs;

/// <summary>
/// Takes backups of the running cluster, and checks promise V13. The ends of a backup's partitions were their
/// high watermarks at one instant, and it has each committed batch below them. After the faults, a backup
/// succeeds.
/// </summary>
/// <remarks>
/// The facts come from the brokers' appends and commits, and not from the requests of the backup.
/// </remarks>
internal sealed class BackupsAreWhole(Cluster cluster) : IOracle
{
    public const string PromiseId = "V13";

    private readonly SimStore _store = new(cluster.World);
    private readonly Dictionary<TopicPartition, PartitionFacts> _facts = [];
    private long _commitCount;

    /// <summary>The reason why no backup has been made since the faults; null once one has.</summary>
    public string? Owed { get; private set; } = "it has not begun";

    private World World => cluster.World;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        switch (happened)
        {
            case HighWatermarkMoved moved when moved.HighWatermark.Value > FactsOf(moved.Partition).End:
                FactsOf(moved.Partition).Commits.Add((moved.HighWatermark.Value, ++_commitCount));
                break;
            case BatchAppended batch:
                FactsOf(batch.Partition).Batches.Add((batch.BaseOffset.Value, batch.Epoch.Value, batch.Crc));
                break;
            case LeadershipBegan began:
                // After a loss or a deletion of the topic, the same offsets are committed again.
                FactsOf(began.Partition).HasGoneBack |= began.Start.Value < FactsOf(began.Partition).End;
                break;
            case CleanedSegmentWritten cleaned:
                FactsOf(cleaned.Partition).IsCompacted = true;
                break;
            default:
                break;
        }
    }

    public async EngineTask Run(ClientContext client, BackupTakerPlan plan)
    {
        var random = client.Shard.Random("backups");
        var store = new BackupStore(client.Shard, _store.Connect(World.Node(client.Node).Shard!));
        while (Owed is not null)
        {
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
            var isLast = !client.Expected.IsWorkTime;
            try
            {
                var backup = new LiveBackup(new ClusterQueries(client.Cluster), store)
                {
                    BytesPerSecond = isLast ? long.MaxValue : plan.BytesPerSecond,
                    WaitMs = 5_000,
                };
                var made = await backup.Run();
                await store.KeepNewest(2);
                await Judge(client, store, await store.Manifest(made.Id));
                Owed = isLast ? null : "it has not ended";
            }
            catch (MaintenanceException error)
            {
                Owed = error.Message;
                client.Check(error.Cause == StopCause.StoreFailed ? new(PromiseId, error.Message) : null);
            }
        }
    }

    private PartitionFacts FactsOf(TopicPartition partition) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_facts, partition, out _) ??= new();

    private async EngineTask Judge(ClientContext client, BackupStore store, BackupManifest backup)
    {
        World.Trace.Mark(client.Node, "backup-made");
        World.Promises.Count(PromiseId);
        var steady = backup.Partitions.Where(it => !FactsOf(it.Name).HasGoneBack).ToList();
        var problem = SplitOf(steady);
        foreach (var saved in backup.Partitions)
        {
            var batches = new List<StoredBatch>();
            foreach (var piece in saved.Objects)
            {
                var bytes = await store.Read(piece);
                for (var at = 0; at < bytes.Length; at += batches[^1].SizeBytes)
                {
                    batches.Add(StoredBatch.Read(bytes.AsSpan(at)));
                }
            }
            problem ??= FlawOf(saved, batches);
        }
        client.Check(problem is null ? null : new BrokenPromise(PromiseId, $"a backup {problem}"));
    }

    private string? SplitOf(List<SavedPartition> all)
    {
        var (last, first) = (all.MaxBy(ReachedAt), all.MinBy(PassedAt));
        return last is not null && ReachedAt(last) > PassedAt(first!)
            ? $"has {last.Name} up to {last.End}, but lacks offset {first!.End} of {first.Name}, which was "
                + "committed before"
            : null;

        long ReachedAt(SavedPartition it) =>
            it.End == it.Start ? 0 : FactsOf(it.Name).FirstAbove(it.End - 1);

        long PassedAt(SavedPartition it) => FactsOf(it.Name).FirstAbove(it.End);
    }

    private string? FlawOf(SavedPartition saved, List<StoredBatch> batches)
    {
        var facts = FactsOf(saved.Name);
        var next = batches is [var first, ..] ? long.Min(saved.Start, first.BaseOffset.Value) : saved.Start;
        foreach (var batch in batches)
        {
            var (baseOffset, end) = (batch.BaseOffset.Value, batch.EndOffset.Value);
            if (baseOffset < next || end > saved.End)
            {
                return $"has offset {baseOffset} of {saved.Name} twice, or beyond its cut";
            }
            if (!facts.IsCompacted
                && (baseOffset > next || !facts.Batches.Contains((baseOffset, batch.Epoch.Value, batch.Crc))))
            {
                return $"lacks the batch at offset {next} of {saved.Name}";
            }
            next = end;
        }
        return next < saved.End && !facts.IsCompacted ? $"lacks the end of {saved.Name} from {next}" : null;
    }

    private sealed class PartitionFacts
    {
        /// <summary>Each rise of the high watermark, with its number among those of all partitions.</summary>
        public List<(long End, long Number)> Commits { get; } = [];

        public HashSet<(long Base, int Epoch, uint Crc)> Batches { get; } = [];

        public bool HasGoneBack { get; set; }

        public bool IsCompacted { get; set; }

        public long End => Commits is [.., var last] ? last.End : 0;

        public long FirstAbove(long offset) =>
            Commits.FirstOrDefault(it => it.End > offset, (0, long.MaxValue)).Number;
    }
}
