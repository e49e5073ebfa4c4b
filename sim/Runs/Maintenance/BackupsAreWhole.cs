using System.Collections.Generic;
using System.Linq;
using System.Runtime.InteropServices;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Maintenance.Backups;
using Testbed.Maintenance.Queries;
using Testbed.Node.Controller;
using Testbed.Node.Replication;
using Testbed.Node.Settings;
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

    private readonly BackupStoreTrial _store = new(cluster.World);
    private readonly Dictionary<TopicPartition, PartitionFacts> _facts = [];
    private readonly List<BackupManifest> _made = [];
    private readonly List<MetadataImage> _images = [];    // since the present jobs began
    private readonly Prng _choice = cluster.World.Stream("chosen-backup");
    private long _commitCount;

    /// <summary>The reason why no backup has been made since the faults; null once one has.</summary>
    public string? Owed { get; private set; } = "it has not begun";

    /// <summary>
    /// The whole backup that a drill restores. It is often an earlier one, because only those have
    /// transactions and moves in the middle of their work.
    /// </summary>
    public SavedBackup? Chosen { get; private set; }

    private World World => cluster.World;

    public void OnTrace(World world, NodeId node, Instant time, ITraceEvent happened)
    {
        NoteMetadata();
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
        var (random, owesDamage) = (client.Shard.Random("backups"), plan.HasStoreFaults);
        while (Owed is not null)
        {
            await client.Shard.Delay(random.Between(1, plan.PauseMsMax));
            var isLast = !client.Expected.IsWorkTime;
            var hasFaults = plan.HasStoreFaults && !isLast;
            _store.Disturb(hasFaults);
            _images.Clear();
            if (isLast)
            {
                await _store.AwaitRest(client.Shard);
            }
            var bytesPerSecond = isLast ? long.MaxValue : plan.BytesPerSecond;
            var overlaps = hasFaults && random.Chance(1, 2);
            var first = RunJob(client, bytesPerSecond, isPaused: overlaps, isMisled: hasFaults);
            if (overlaps)
            {
                await client.Shard.Delay(random.Below(BackupStoreTrial.LeaseMs));
                await RunJob(client, bytesPerSecond, isPaused: random.Chance(1, 4), isMisled: false);
            }
            var problem = await first;
            Check(client, _store.FlawAtRest(_made));
            Check(client, isLast && problem is null ? _store.FlawAfterPruning() : null);
            Check(client, FlawOfAge(isKnown: isLast && problem is null));
            Owed = problem ?? (isLast ? null : "it has not ended");

            // A cluster at rest makes the next job share all objects, so it must notice the damage itself.
            if (Owed is null && owesDamage)
            {
                _store.HarmRecordsOf(_made[^1]);
                (owesDamage, Owed) = (false, "it has not followed the damage");
            }
        }
    }

    private static void Check(ClientContext client, string? flaw) =>
        client.Check(flaw is null ? null : new(PromiseId, $"a backup {flaw}"));

    /// <summary>Returns null if the job has made a complete backup, and otherwise the reason.</summary>
    private async EngineTask<string?> RunJob(
        ClientContext client, long bytesPerSecond, bool isPaused, bool isMisled)
    {
        var store = _store.Connect(World.Node(client.Node).Shard!, isPaused, isMisled);
        NoteMetadata();
        var (firstImage, files, logs) = (_images.Count - 1, SettingsFiles(), new BackupsMatchLogs(cluster));
        var options = new BackupOptions
        {
            BytesPerSecond = bytesPerSecond,
            WaitMs = 5_000,
            LeaseMs = BackupStoreTrial.LeaseMs,
            Retention = new(BackupStoreTrial.KeptCount),
        };
        try
        {
            var job = new LiveBackup(new(client.Cluster), new(client.Shard, store), options) { Made = Made };
            var report = await job.Run();
            return report.PruningProblem is { } problem ? Explain(problem)
                : report.Backup.Lacks is [var first, ..] ? $"it lacks {first}"
                : report.NoteProblem;
        }
        catch (MaintenanceException error)
        {
            return Explain(error);
        }

        void Made(BackupManifest made)
        {
            World.Trace.Mark(client.Node, made.Lacks.Any() ? "backup-incomplete" : "backup-made");
            NoteMetadata();
            var backup = new SavedBackup(made, _store.Bucket.Copy(), _images[firstImage..])
            {
                Files = files.SequenceEqual(SettingsFiles()) ? files : [],
            };
            Check(client, FlawOf(backup, logs));
            if (!made.Lacks.Any() && (Chosen is null || _choice.Chance(1, 3)))
            {
                Chosen = backup;
            }
            if (_made is [] && isMisled)
            {
                _store.AddFormerCluster(made.ClusterId);
            }
            _made.Add(made);
        }

        string Explain(MaintenanceException error)
        {
            var isUnexplained = error.Cause == StopCause.StoreFailed && !_store.IsTroubled;
            Check(client, isUnexplained ? $"fails: {error.Message}" : null);
            return error.Message;
        }
    }

    /// <summary>A late request may bring back the time of an earlier backup, which is safe.</summary>
    private string? FlawOfAge(bool isKnown) => LastBackup.TimeMsOf(cluster.NewestMetadata) switch
    {
        null => isKnown ? "is not known to the cluster" : null,
        var timeMs => _made.Exists(it => it.TimeMs == timeMs && !it.Lacks.Any())
            ? null
            : "that is not whole counts as the cluster's last one",
    };

    /// <summary>Returns none unless all brokers run.</summary>
    private List<SettingValues> SettingsFiles() =>
        cluster.Brokers.Select(id => cluster.Machine(id).Running).ToList() is var all && !all.Contains(null)
            ? all.ConvertAll(static it => it!.Settings.Values)
            : [];

    private void NoteMetadata()
    {
        if (_images is [] || _images[^1] != cluster.NewestMetadata)
        {
            _images.Add(cluster.NewestMetadata);
        }
    }

    private PartitionFacts FactsOf(TopicPartition partition) =>
        CollectionsMarshal.GetValueRefOrAddDefault(_facts, partition, out _) ??= new();

    private string? FlawOf(SavedBackup backup, BackupsMatchLogs logs)
    {
        World.Promises.Count(PromiseId);
        var partitions = backup.Manifest.Partitions;
        if (FlawOfObjects(backup) is { } flaw)
        {
            return flaw;
        }
        var copied = partitions.Where(static it => it.Problem is null).ToList();
        var omitted =
            from topic in backup.Images[0].Topics
            where backup.Images[^1].Topic(topic.Id) is not null
            from partition in topic.Partitions
            where !partitions.Any(it => it.TopicId == topic.Id && it.Name.Partition == partition.Index)
            select $"lacks {topic.Name}-{partition.Index}";
        var flaws =
            from saved in copied
            let batches = backup.BatchesOf(saved)
            select FlawOf(saved, batches) ?? logs.FlawOf(saved, batches);
        return SplitOf([.. copied.Where(it => !FactsOf(it.Name).HasGoneBack)])
            ?? omitted.Concat(flaws).OfType<string>().FirstOrDefault();
    }

    /// <summary>Other bytes in an object would outlive the last backup that has them.</summary>
    private static string? FlawOfObjects(SavedBackup backup)
    {
        foreach (var ranges in backup.Manifest.Ranges.GroupBy(static it => it.Key))
        {
            if (!backup.Bucket.Objects.TryGetValue(ranges.Key, out var bytes)
                || ranges.Any(it => it.End > bytes.Length || Crc32C.Of(backup.BytesOf(it)) != it.Crc))
            {
                return $"relies on the missing or damaged object {ranges.Key}";
            }
            if (ranges.Sum(static it => it.SizeBytes) != bytes.Length)
            {
                return $"holds on to {ranges.Key}, which has records that are not in the backup";
            }
        }
        return null;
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
            if (end <= saved.Start)
            {
                return $"has the deleted offset {baseOffset} of {saved.Name}";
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
