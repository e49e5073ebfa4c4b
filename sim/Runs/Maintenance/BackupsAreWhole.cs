using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Node.Replication;
using Testbed.Sim.Clusters;
using Testbed.Sim.Oracles;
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

    private const int KeptCount = 2;

    private readonly SimStore _store = new(cluster.World);
    private readonly Dictionary<TopicPartition, PartitionFacts> _facts = [];
    private readonly SortedSet<string> _lost = new(StringComparer.Ordinal);    // keys of objects
    private long _commitCount;
    private int _madeCount;

    /// <summary>The reason why no backup has been made since the faults; null once one has.</summary>
    public string? Owed { get; private set; } = "it has not begun";

    public SavedBackup? Last { get; private set; }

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
            Disturb(random, isWanted: plan.HasStoreFaults && !isLast);
            try
            {
                var (before, logs) = (cluster.NewestMetadata, new BackupsMatchLogs(cluster));
                var backup = new LiveBackup(new ClusterQueries(client.Cluster), store)
                {
                    BytesPerSecond = isLast ? long.MaxValue : plan.BytesPerSecond,
                    WaitMs = 5_000,
                };
                var made = await backup.Run();
                World.Trace.Mark(client.Node, "backup-made");
                Check(FlawOf(new(made, _store.Bucket, before, cluster.NewestMetadata), logs));
                await store.KeepNewest(KeptCount);
                Last = new(await store.Manifest(null), _store.Bucket, before, cluster.NewestMetadata);
                Check(FlawOfStore(made));
                Owed = isLast ? null : "it has not ended";
            }
            catch (MaintenanceException error)
            {
                Owed = error.Message;
                var isUnexplained = error.Cause == StopCause.StoreFailed && _store.Troubles is [];
                Check(isUnexplained ? $"fails: {error.Message}" : null);
            }
        }

        void Check(string? flaw) => client.Check(flaw is null ? null : new(PromiseId, $"a backup {flaw}"));
    }

    private PartitionFacts FactsOf(TopicPartition partition) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_facts, partition, out _) ??= new();

    /// <summary>Lets the store fail during the next backup, or lose an object before it.</summary>
    private void Disturb(Prng random, bool isWanted)
    {
        _store.Troubles.Clear();
        if (isWanted && random.Chance(1, 2))
        {
            var effect = random.Chance(1, 2) ? StoreEffect.Failing : StoreEffect.Full;
            _store.Troubles.Add(new(static _ => true, effect, (int)random.Between(5, 40), 0));
        }
        else if (isWanted && random.Shuffled(_store.Bucket.KeysIn("topics/")) is [var key, ..])
        {
            _store.Bucket.Delete(key);
            _lost.Add(key);
        }
    }

    private string? FlawOf(SavedBackup backup, BackupsMatchLogs logs)
    {
        World.Promises.Count(PromiseId);
        var partitions = backup.Manifest.Partitions;
        if (backup.Manifest.Objects.FirstOrDefault(it => !backup.Bucket.Objects.ContainsKey(it.Key))
            is { } lost)
        {
            return $"relies on the missing object {lost.Key}";
        }
        var omitted =
            from topic in backup.Before.Topics
            where backup.After.Topic(topic.Id) is not null
            from partition in topic.Partitions
            where !partitions.Any(it => it.TopicId == topic.Id && it.Name.Partition == partition.Index)
            select $"lacks {topic.Name}-{partition.Index}";
        var flaws =
            from saved in partitions
            let batches = backup.BatchesOf(saved)
            select FlawOf(saved, batches) ?? logs.FlawOf(saved, batches);
        return SplitOf([.. partitions.Where(it => !FactsOf(it.Name).HasGoneBack)])
            ?? omitted.Concat(flaws).OfType<string>().FirstOrDefault();
    }

    /// <summary>The newest backups stay, each with all its objects.</summary>
    private string? FlawOfStore(BackupManifest made)
    {
        var kept = _store.Bucket.KeysIn("backups/")
            .Select(key => BackupManifest.TryParse(_store.Bucket.Objects[key])!).ToList();
        var missing = kept.SelectMany(static it => it.Objects).Select(static it => it.Key)
            .Where(key => !_store.Bucket.Objects.ContainsKey(key) && !_lost.Contains(key));
        _madeCount++;
        return !Last!.Manifest.Write().SequenceEqual(made.Write()) ? "is not the newest one in its store"
            : kept.Count > KeptCount || kept.Count < int.Min(KeptCount, _madeCount) ? $"keeps {kept.Count}"
            : missing.Select(static key => $"deletes {key}, which a kept backup needs").FirstOrDefault();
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

    private string? FlawOf(SavedPartition saved, List<DiskBatch> batches)
    {
        var facts = FactsOf(saved.Name);
        var next = batches is [var first, ..] ? long.Min(saved.Start, first.Base.Value) : saved.Start;
        foreach (var batch in batches)
        {
            var (baseOffset, end) = (batch.Base.Value, batch.End.Value);
            if (baseOffset < next || end > saved.End)
            {
                return $"has offset {baseOffset} of {saved.Name} twice, or beyond its cut";
            }
            if (!facts.IsCompacted
                && (baseOffset > next
                    || !facts.Batches.Contains((baseOffset, batch.Header.Epoch, batch.Header.Crc))))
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
