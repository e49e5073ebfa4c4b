using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Maintenance.Queries;
using Testbed.Wire.Messages;

namespace Testbed.Maintenance.Health;

/// <summary>
/// Lets brokers check and compare their replicas now, and waits a while for the repairs. It then lets the
/// nodes check their other files, and names what none has checked.
/// </summary>
/// <param name="topic">Null for all topics.</param>
/// <param name="broker">Null for all brokers.</param>
/// <param name="bytesPerSecond">The highest rate of each broker; 0 for no limit.</param>
internal sealed class ClusterScrub(string? topic, int? broker, long bytesPerSecond)
{
    private const long PollMs = 200;
    private const long RepairWaitMs = 30_000;
    private const int FailuresMax = 3;

    private DescribeLogDirsResponseScrub[] _progress = [];

    /// <summary>If given, only the other replicas of this broker's partitions are checked.</summary>
    public int? SharedWith { get; init; }

    /// <summary>Is called after each answer of a broker.</summary>
    public Action? OnProgress { get; init; }

    /// <summary>Another thread may read this and the two sizes during the run.</summary>
    public int ReplicaCount => _progress.Sum(static it => it.ReplicaCount);

    public long TotalBytes => _progress.Sum(static it => it.TotalBytes);

    public long CheckedBytes => _progress.Sum(static it => it.CheckedBytes);

    public bool AwaitsRepairs => _progress is [_, ..] all && all.All(static it => it.IsDone);

    public async EngineTask<List<ScrubReport>> Run(ClusterQueries queries)
    {
        var began = queries.Shard.Now;
        var brokers = await Brokers(queries);
        var scrub = new DescribeLogDirsRequestScrub
        {
            Id = queries.Shard.Random("scrub").NextUuid(),
            Topic = topic,
            BytesPerSecond = bytesPerSecond,
            SharedWith = SharedWith ?? -1,
        };
        _progress = [.. brokers.Select(static _ => new DescribeLogDirsResponseScrub())];
        var reports = await ClusterQueries.AskEach(
            brokers, id => Follow(queries, scrub, id, brokers.IndexOf(id)));
        List<ScrubReport> ofReplicas = [.. reports.SelectMany(static it => it)];
        if (SharedWith is not null)
        {
            return ofReplicas;
        }
        var ofNodes =
            await new NodeFileScrub(queries, began).Run(topic is null && broker is null ? null : brokers);
        ofNodes.RemoveAll(it => (it.Partition is { } name && name.Topic != (topic ?? name.Topic))
            || ofReplicas.Exists(known => Covers(known, it)));
        var hasOlder = ofNodes.Exists(it => it.IsLeftOut && brokers.Contains(it.Broker));
        var unread = UnreadTiers(mayBeLeftOut: broker is not null || hasOlder);
        return [.. ofReplicas, .. ofNodes, .. unread];
    }

    /// <summary>A broker that has not answered, or has named its own repair, needs no second line.</summary>
    private static bool Covers(ScrubReport known, ScrubReport other) => known.Broker == other.Broker
        && (known.Partition is null ? !other.IsRepaired
            : known.IsRepaired && known.Partition == other.Partition);

    private IEnumerable<ScrubReport> UnreadTiers(bool mayBeLeftOut) =>
        from tier in _progress.SelectMany(static it => it.Tiers)
        group tier.IsLeader by new TopicPartition(tier.Topic, tier.PartitionIndex) into replicas
        where !replicas.Contains(true)
        select new ScrubReport(
            ScrubReport.NoNode,
            replicas.Key,
            "the remote records are not read, because the partition's leader has not taken part",
            IsRepaired: false)
        {
            IsLeftOut = mayBeLeftOut,
        };

    private async EngineTask<List<int>> Brokers(ClusterQueries queries)
    {
        var topics = (await queries.Topics()).Where(it => it.Name == (topic ?? it.Name)).ToList();
        var brokers = topics.SelectMany(static it => it.Partitions)
            .Where(it => SharedWith is not { } other || it.Replicas.Contains(other))
            .SelectMany(static it => it.Replicas)
            .Where(id => id == (broker ?? id) && id != SharedWith).Distinct().Order().ToList();
        if (topics is [] && topic is not null)
        {
            throw new MaintenanceException(
                StopCause.Unknown, $"there is no topic {topic}; `testbed topics --list` shows the topics");
        }
        return brokers is [] && broker is not null
            ? throw new MaintenanceException(
                StopCause.Unknown,
                $"broker {broker} has no replica{(topic is null ? "" : $" of {topic}")}; "
                    + "`testbed topics --describe` shows the replicas")
            : brokers;
    }

    private async EngineTask<List<ScrubReport>> Follow(
        ClusterQueries queries, DescribeLogDirsRequestScrub scrub, int id, int index)
    {
        var (failures, deadline) = (0, Instant.Never);
        while (true)
        {
            var result = await queries.Admin.LogDirectories.Scrub(new(id), scrub, ClusterQueries.TimeoutMs);
            failures = result.IsOk ? 0 : failures + 1;
            if (result.Value is { Id.IsZero: true } || failures == FailuresMax)
            {
                var why = result.IsOk ? "it runs Kafka or an earlier release" : queries.WordsOf(result);
                _progress[index].IsDone = true;
                return
                [
                    new(id, null, $"it is not checked: {why}", IsRepaired: false) { IsUnable = result.IsOk },
                ];
            }
            var now = _progress[index] = result.Value ?? _progress[index];
            OnProgress?.Invoke();
            deadline =
                now.IsDone ? Instant.Min(deadline, queries.Shard.Now.PlusMs(RepairWaitMs)) : Instant.Never;
            if (now.IsDone
                && (queries.Shard.Now >= deadline || !now.Findings.Exists(static it => it.MayBeRepaired)))
            {
                return now.Findings.ConvertAll(it =>
                    new ScrubReport(id, new(it.Topic, it.PartitionIndex), it.Words, it.IsRepaired)
                    {
                        IsReadable = it.IsReadable || it.IsRepaired,
                    });
            }
            await queries.Shard.Delay(PollMs);
        }
    }
}

/// <summary>A finding of a scrub. It has no partition if it concerns the whole broker.</summary>
internal sealed record ScrubReport(int Broker, TopicPartition? Partition, string Words, bool IsRepaired)
{
    /// <summary>The broker of a finding that concerns no single node.</summary>
    public const int NoNode = -1;

    /// <summary>True if the node reports on its own files, and need not be a broker.</summary>
    public bool IsOfNode { get; init; }

    /// <summary>True if it only names a part that was not asked for, or that its node cannot check.</summary>
    public bool IsLeftOut { get; init; }

    public bool IsOpen => !IsRepaired && !IsLeftOut;

    /// <summary>True if the replica has no damage now.</summary>
    public bool IsReadable { get; init; }

    /// <summary>True if the broker runs a program that has no scrubber.</summary>
    public bool IsUnable { get; init; }
}
