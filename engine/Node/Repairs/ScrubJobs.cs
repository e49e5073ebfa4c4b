using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire.Messages;

namespace Testbed.Node.Repairs;

/// <summary>
/// Runs the scrubs that operators ask for. The first request with an id starts a job, and later ones get its
/// progress. A job ends when nobody asks for it any more.
/// </summary>
internal sealed class ScrubJobs(
    NodeContext node, Scrubber scrubber, ReplicaRepairs repairs, ReplicaDisputes disputes)
{
    private const long AbandonedMs = 15_000;
    private const int RunningMax = 8;
    private const int AttemptsMax = 5;

    private readonly List<Job> _jobs = [];

    public ReplicaDisputes Disputes => disputes;

    /// <summary>Returns null if too many jobs run.</summary>
    public DescribeLogDirsResponseScrub? Poll(DescribeLogDirsRequestScrub request)
    {
        _jobs.RemoveAll(IsAbandoned);
        var job = _jobs.Find(it => it.Id == request.Id);
        if (job is null && _jobs.Count(static it => !it.IsDone) >= RunningMax)
        {
            return null;
        }
        job ??= Start(request);
        job.AskedAt = node.Shard.Now;
        return new()
        {
            Id = job.Id,
            ReplicaCount = job.Replicas.Count,
            TotalBytes = job.TotalBytes,
            CheckedBytes = job.CheckedBytes,
            IsDone = job.IsDone,
            Findings = job.Findings.ConvertAll(Describe),
            Tiers = job.IsDone ? job.Tiers : [],
        };
    }

    private DescribeLogDirsResponseFinding Describe(ScrubFinding finding)
    {
        var name = finding.Partition;
        var isOver = repairs.IsSound(name) && !disputes.IsOpen(name);
        var image = node.Image.Topic(name.Topic)?.Partitions.ElementAtOrDefault(name.Partition);
        var hasOthers = !finding.IsRemote && image?.Replicas.Count > 1;
        return new()
        {
            Topic = name.Topic,
            PartitionIndex = name.Partition,
            Words = finding.Words,
            IsRepaired = finding.IsFlaw && isOver && hasOthers,
            MayBeRepaired = finding.IsFlaw && !isOver && hasOthers,
            IsReadable = finding.IsReadable,
        };
    }

    private bool IsAbandoned(Job job) => node.Shard.Now.MsSince(job.AskedAt) > AbandonedMs;

    private Job Start(DescribeLogDirsRequestScrub request)
    {
        var replicas = node.Partitions.All.Where(it => it.Name.Topic == (request.Topic ?? it.Name.Topic)
            && (request.SharedWith < 0 || node.ImageOf(it)?.Replicas.Contains(request.SharedWith) == true));

        // The question whether a broker's disk is still needed does not concern the object store.
        var job = new Job(request.Id, [.. replicas], readsStore: request.SharedWith < 0);
        job.TotalBytes = job.Replicas.Sum(
            it => it.Log.SizeBytes + (job.ReadsStore ? node.Tiers.Of(it)?.Served?.SizeBytes ?? 0 : 0));
        job.AskedAt = node.Shard.Now;
        _jobs.Add(job);
        _ = Run(job, long.Max(0, request.BytesPerSecond));
        return job;
    }

    private async EngineTask Run(Job job, long bytesPerSecond)
    {
        var pace = scrubber.Pace(bytesPerSecond, (bytes, _) =>
        {
            job.CheckedBytes += bytes;
            return !IsAbandoned(job);
        });
        foreach (var partition in job.Replicas.TakeWhile(_ => !IsAbandoned(job) && !scrubber.IsStopped))
        {
            if (await Scrub(job, partition, pace) is { } finding)
            {
                job.Findings.Add(finding);
            }
            if (job.ReadsStore && node.Tiers.IsTiered(partition))
            {
                await ScrubRemote(job, partition, pace);
            }
        }
        job.IsDone = true;
    }

    /// <summary>Repeats an interrupted comparison, because repairs change the leader and the ISR.</summary>
    private async EngineTask<ScrubFinding?> Scrub(Job job, Partition partition, ScrubPace pace)
    {
        var before = job.CheckedBytes;
        for (var attempt = 1; ; attempt++)
        {
            var epoch = node.ImageOf(partition)?.PartitionEpoch;
            var finding = await new ReplicaScrub(node, partition, disputes).Run(Offset.Zero, pace);
            if (finding is not { IsFlaw: false } || attempt == AttemptsMax || IsAbandoned(job)
                || node.ImageOf(partition)?.PartitionEpoch == epoch)
            {
                return finding;
            }
            job.CheckedBytes = before;
        }
    }

    private async EngineTask ScrubRemote(Job job, Partition partition, ScrubPace pace)
    {
        var (name, leader) = (partition.Name, node.Tiers.Of(partition));
        job.Tiers.Add(
            new() { Topic = name.Topic, PartitionIndex = name.Partition, IsLeader = leader is not null });
        if (leader is not null && await leader.Scrub.Run(Offset.Zero, pace) is { } obstacle)
        {
            job.Findings.Add(new(name, $"its remote records are not all read: {obstacle}", IsFlaw: false));
        }
        if (leader?.Scrub.Damage is { } damage)
        {
            job.Findings.Add(new(name, $"the object {damage}", IsFlaw: true) { IsRemote = true });
        }
    }

    private sealed class Job(Uuid id, List<Partition> replicas, bool readsStore)
    {
        public Uuid Id => id;

        public List<Partition> Replicas => replicas;

        public bool ReadsStore => readsStore;

        public long TotalBytes { get; set; }

        public List<DescribeLogDirsResponseTier> Tiers { get; } = [];

        public List<ScrubFinding> Findings { get; } = [];

        public long CheckedBytes { get; set; }

        public Instant AskedAt { get; set; }

        public bool IsDone { get; set; }
    }
}
