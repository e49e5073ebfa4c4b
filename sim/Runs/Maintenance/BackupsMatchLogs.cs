using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Backups;
using Testbed.Sim.Clusters;
using Testbed.Sim.Oracles;

namespace Testbed.Sim.Runs;

/// <summary>
/// Checks the part of promise V13 that compares a backup with the files of the leaders. It has no record that
/// was deleted before it began, and each key has the same last value, however the two were compacted.
/// </summary>
/// <remarks>Create it before the backup begins.</remarks>
internal sealed class BackupsMatchLogs
{
    private readonly Cluster _cluster;
    private readonly Dictionary<TopicPartition, (AuditedReplica Leader, int Epoch, Offset Start)> _began = [];
    private readonly Dictionary<TopicPartition, (SortedSet<Offset> Kept, Offset End)> _compacted = [];

    public BackupsMatchLogs(Cluster cluster)
    {
        _cluster = cluster;
        foreach (var topic in cluster.NewestMetadata.Topics)
        {
            foreach (var partition in topic.Partitions)
            {
                var name = new TopicPartition(topic.Name, partition.Index);
                if (cluster.Oracles.Audit?.Find(partition.Leader, name)
                    is { Partition.IsLeader: true } leader)
                {
                    _began[name] = (leader, partition.LeaderEpoch.Value, leader.Log.StartOffset);
                    if (leader is { IsStill: true, Log.Settings.IsCompacted: true })
                    {
                        _compacted[name] = ([.. OffsetsOf(leader.Batches())], leader.Log.EndOffset);
                    }
                }
            }
        }
    }

    /// <summary>Judges a partition whose leader has not changed during the backup.</summary>
    public string? FlawOf(SavedPartition saved, List<DiskBatch> batches)
    {
        if (!_began.TryGetValue(saved.Name, out var began) || began.Leader is not { IsStill: true } leader
            || leader.Partition.TopicId != saved.TopicId || saved.LeaderEpoch != began.Epoch
            || _cluster.Oracles.Audit!.Find(leader.Machine.Id, saved.Name) != leader
            || !leader.Partition.IsLeader)
        {
            return null;
        }
        var (start, isTiered) = (leader.Log.StartOffset, _cluster.Plan.HasStore);
        if (saved.Start > start.Value || (!isTiered && saved.Start < began.Start.Value))
        {
            return $"begins {saved.Name} at {saved.Start}, and its leader at {began.Start} or {start}";
        }

        if (saved.IsCompacted && _compacted.TryGetValue(saved.Name, out var then)
            && OffsetsOf(batches).Where(it => it >= start && it < then.End && !then.Kept.Contains(it))
                .ToList() is [var erased, ..])
        {
            return $"has offset {erased} of {saved.Name}, which compaction had erased before";
        }

        // A later record could explain any difference.
        if (leader.Log.EndOffset.Value != saved.End)
        {
            return null;
        }
        var stored = leader.Batches();
        if (batches.Concat(stored).Any(static it => it.Header.IsTransactional))
        {
            return null;    // the last value then depends on markers
        }
        var (copied, kept) = (Values(batches, start), Values(stored, start));
        return copied.Except(kept).Select(it => $"has offset {it.Offset} of {saved.Name}, which is gone")
            .Concat(kept.Except(copied).Select(it => $"lacks offset {it.Offset} of {saved.Name}"))
            .FirstOrDefault();
    }

    private static IEnumerable<Offset> OffsetsOf(List<DiskBatch> batches) =>
        batches.SelectMany(static it => it.Records).Select(static it => it.Offset);

    /// <summary>Returns the last value of each key.</summary>
    private static List<DiskRecord> Values(List<DiskBatch> batches, Offset start) =>
    [
        .. batches.SelectMany(static it => it.Records).Where(it => it.Offset >= start && it.Key is not null)
            .GroupBy(static it => it.Key, static (_, all) => all.Last()).Where(static it => !it.IsTombstone),
    ];
}
