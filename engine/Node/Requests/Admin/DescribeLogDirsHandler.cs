using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Node.Replication;
using Testbed.Node.Serving;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests;

/// <summary>
/// Handles DescribeLogDirs, versions 1 to 5 (KIP-113, KIP-827). Reports the replicas and the disk space of
/// each log directory of this broker.
/// </summary>
internal sealed class DescribeLogDirsHandler(AdminContext admin) : RequestHandler<DescribeLogDirsRequest>
{
    protected override void Handle(Exchange exchange, DescribeLogDirsRequest request)
    {
        if (request.Cut.Id.IsZero)
        {
            _ = Respond(exchange, request);
        }
        else if (exchange.Access.Has(AclOperation.ClusterAction, AclResource.Cluster))
        {
            exchange.Respond(new DescribeLogDirsResponse { Cut = admin.Cuts.Respond(request.Cut) });
        }
        else
        {
            exchange.Respond(
                new DescribeLogDirsResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed });
        }
    }

    private async EngineTask Respond(Exchange exchange, DescribeLogDirsRequest request)
    {
        var measured = new List<(LogDirectory Directory, DiskSpace Space)>();
        foreach (var directory in admin.Directories)
        {
            var isSilent = directory.IsOffline || directory.Waits.IsStalled;
            measured.Add((directory, isSilent ? DiskSpace.Unknown : await directory.Disk.Space()));
        }

        // Nothing waits from here on. Otherwise a replica that moves could be in two directories, or in none.
        var response = new DescribeLogDirsResponse();
        var wanted = request.Topics?
            .Where(topic => admin.Node.Image.Topic(topic.Topic) is not null)
            .SelectMany(static topic => topic.Partitions.Select(one => new TopicPartition(topic.Topic, one)))
            .ToHashSet();
        foreach (var (directory, space) in measured)
        {
            response.Results.Add(new DescribeLogDirsResponseResult
            {
                ErrorCode = directory.IsOffline ? ErrorCode.KafkaStorageError : ErrorCode.None,
                LogDir = directory.Disk.Name,
                Topics = directory.IsOffline ? [] : TopicsOf(directory, wanted),
                TotalBytes = space.TotalBytes,
                UsableBytes = space.UsableBytes,
                IsCordoned = admin.Node.IsCordoned(directory),
            });
        }
        foreach (var it in request.WantsTroubles ? Troubles(request.WantsRepairs) : [])
        {
            response.Troubles.Add(
                new() { Kind = it.Kind, Subject = it.Subject, Words = it.Words, Fix = it.Fix });
        }
        if (!request.Scrub.Id.IsZero)
        {
            var isAllowed = exchange.Access.Has(AclOperation.Alter, AclResource.Cluster);
            var progress = isAllowed ? admin.Scrubs.Poll(request.Scrub) : null;
            response.Scrub = progress ?? response.Scrub;
            response.ErrorCode = !isAllowed ? ErrorCode.ClusterAuthorizationFailed
                : progress is null ? ErrorCode.ThrottlingQuotaExceeded
                : ErrorCode.None;
        }
        exchange.Respond(response);
    }

    private IEnumerable<NodeTrouble> Troubles(bool wantsRepairs) => admin.Node.Troubles
        .Where(it => it.IsTold(wantsRepairs))
        .Concat(admin.Partitions.Troubles)
        .Concat(admin.Scrubs.Disputes.Troubles)
        .Concat(NodeTrouble.OfFullFollowers(admin.Node.Partitions.All));

    private List<DescribeLogDirsResponseTopic> TopicsOf(
        LogDirectory directory, HashSet<TopicPartition>? wanted)
    {
        var topics = new List<DescribeLogDirsResponseTopic>();
        foreach (var partition in admin.Node.Partitions.All.Where(one => wanted?.Contains(one.Name) != false))
        {
            if (Describe(partition, directory) is { } found)
            {
                if (topics is not [.., { } last] || last.Name != partition.Name.Topic)
                {
                    last = new DescribeLogDirsResponseTopic { Name = partition.Name.Topic };
                    topics.Add(last);
                }
                last.Partitions.Add(found);
            }
        }
        return topics;
    }

    /// <summary>
    /// Describes the current or future replica in the directory. Returns null if neither is there.
    /// </summary>
    private DescribeLogDirsResponsePartition? Describe(Partition partition, LogDirectory directory)
    {
        if (partition.Log.LogDir == directory)
        {
            return new DescribeLogDirsResponsePartition
            {
                PartitionIndex = partition.Name.Partition,
                PartitionSize = partition.Log.SizeBytes,
                IsDamaged = partition.Log.Store.Segments.Any(
                    segment => segment.IsMissing || segment.UnreadableAt >= partition.Log.StartOffset),
                RemoteSize = admin.Node.Tiers.Of(partition)?.Served?.SizeBytes ?? -1,
            };
        }
        return admin.Partitions.Moves.Find(partition) is { } move && move.Target == directory
            ? new DescribeLogDirsResponsePartition
            {
                PartitionIndex = partition.Name.Partition,
                PartitionSize = move.SizeBytes,
                OffsetLag = move.Lag,
                IsFutureKey = true,
            }
            : null;
    }
}
