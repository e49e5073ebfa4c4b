using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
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
        };
    }

    private DescribeLogDirsResponseFinding Describe(ScrubFinding finding)
    {
        var name = finding.Partition;
        var isOver = repairs.IsSound(name) && !disputes.IsOpen(name);
        var hasOthers =
            node.Image.Topic(name.Topic)?.Partitions.ElementAtOrDefault(name.Partition)?.Replicas.Count > 1;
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
        var job = new Job(request.Id, [.. replicas]) { AskedAt = node.Shard.Now };
        _jobs.Add(job);
        _ = Run(job, long.Max(0, request.BytesPerSecond));
        return job;
    }

    private async EngineTask Run(Job job, long bytesPerSecond)
    {
        foreach (var partition in job.Replicas.TakeWhile(_ => !IsAbandoned(job) && !scrubber.IsStopped))
        {
            if (await Scrub(job, partition, bytesPerSecond) is { } finding)
            {
                job.Findings.Add(finding);
            }
        }
        job.IsDone = true;
    }

    /// <summary>Repeats an interrupted comparison, because repairs change the leader and the ISR.</summary>
    private async EngineTask<ScrubFinding?> Scrub(Job job, Partition partition, long bytesPerSecond)
    {
        var before = job.CheckedBytes;
        for (var attempt = 1; ; attempt++)
        {
            var epoch = node.ImageOf(partition)?.PartitionEpoch;
            var finding = await scrubber.Scrub(partition, bytesPerSecond, Count);
            if (finding is not { IsFlaw: false } || attempt == AttemptsMax || IsAbandoned(job)
                || node.ImageOf(partition)?.PartitionEpoch == epoch)
            {
                return finding;
            }
            job.CheckedBytes = before;
        }

        bool Count(int bytes)
        {
            job.CheckedBytes += bytes;
            return !IsAbandoned(job);
        }
    }

    private sealed class Job(Uuid id, List<Partition> replicas)
    {
        public Uuid Id => id;

        public List<Partition> Replicas => replicas;

        public long TotalBytes { get; } = replicas.Sum(static it => it.Log.SizeBytes);

        public List<ScrubFinding> Findings { get; } = [];

        public long CheckedBytes { get; set; }

        public Instant AskedAt { get; set; }

        public bool IsDone { get; set; }
    }
}
