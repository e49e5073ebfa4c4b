using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;
using Result = Testbed.Client.AdminResult<
    System.Collections.Generic.IReadOnlyList<Testbed.Client.LogDirectoryDescription>>;

namespace Testbed.Client;

/// <summary>
/// Describes a broker's log directories, and moves replicas between them (KIP-113). A broker that the cluster
/// does not list gives BROKER_NOT_AVAILABLE. Timeouts are in milliseconds.
/// </summary>
public sealed class LogDirectoryAdmin(ClusterClient cluster)
{
    /// <summary>Returns the directories sorted by path, each with its replicas sorted by partition.</summary>
    public async EngineTask<Result> Describe(NodeId broker, long timeoutMs)
    {
        var request = new DescribeLogDirsRequest { Topics = null };
        var result = await Send<DescribeLogDirsResponse>(broker, request, timeoutMs);
        return result.Value is { ErrorCode: not ErrorCode.None and var error }
            ? Result.Refused(error)
            : result.With<IReadOnlyList<LogDirectoryDescription>>(static response =>
                [.. response.Results.Select(Read).OrderBy(static one => one.Path, StringComparer.Ordinal)]);
    }

    /// <summary>
    /// Starts to move a replica. The outcome is REPLICA_NOT_AVAILABLE while the broker does not have it.
    /// </summary>
    public async EngineTask<AdminResult<PartitionOutcome>> Move(
        NodeId broker, TopicPartition partition, string path, long timeoutMs)
    {
        var request = new AlterReplicaLogDirsRequest
        {
            Dirs = [new() { Path = path, Topics = [new() { Name = partition.Topic }] }],
        };
        request.Dirs[0].Topics[0].Partitions.Add(partition.Partition);
        var result = await Send<AlterReplicaLogDirsResponse>(broker, request, timeoutMs);
        return result.With(response => new PartitionOutcome(
            partition,
            response.Results is [{ Partitions: [var one] }] ? one.ErrorCode : ErrorCode.UnknownServerError,
            null));
    }

    /// <summary>Returns the problems that the broker sees in itself. Kafka reports none.</summary>
    internal async EngineTask<AdminResult<List<DescribeLogDirsResponseTrouble>>> DescribeTroubles(
        NodeId broker, long timeoutMs)
    {
        var request = new DescribeLogDirsRequest { Topics = [], WantsTroubles = true, WantsRepairs = true };
        var result = await Send<DescribeLogDirsResponse>(broker, request, timeoutMs);
        return result.With(static response => response.Troubles);
    }

    /// <summary>Starts a scrub, or asks for its progress. Kafka's response has no id.</summary>
    internal async EngineTask<AdminResult<DescribeLogDirsResponseScrub>> Scrub(
        NodeId broker, DescribeLogDirsRequestScrub scrub, long timeoutMs)
    {
        var request = new DescribeLogDirsRequest { Topics = [], Scrub = scrub };
        var result = await Send<DescribeLogDirsResponse>(broker, request, timeoutMs);
        return result.Value is { ErrorCode: not ErrorCode.None and var error }
            ? AdminResult<DescribeLogDirsResponseScrub>.Refused(error)
            : result.With(static response => response.Scrub);
    }

    /// <summary>Takes a step of a backup's cut. Kafka's response has no id.</summary>
    internal async EngineTask<AdminResult<DescribeLogDirsResponseCut>> Cut(
        NodeId broker, DescribeLogDirsRequestCut cut, long timeoutMs)
    {
        var request = new DescribeLogDirsRequest { Topics = [], Cut = cut };
        var result = await Send<DescribeLogDirsResponse>(broker, request, timeoutMs);
        return result.Value is { ErrorCode: not ErrorCode.None and var error }
            ? AdminResult<DescribeLogDirsResponseCut>.Refused(error)
            : result.With(static response => response.Cut);
    }

    private async EngineTask<AdminResult<TResponse>> Send<TResponse>(
        NodeId broker, IRequest request, long timeoutMs)
        where TResponse : class, IResponse<TResponse>
    {
        var deadline = cluster.Shard.Now.PlusMs(timeoutMs);
        if (!cluster.Metadata.TryAddress(broker, out _) && await cluster.Refresh(deadline)
            && !cluster.Metadata.TryAddress(broker, out _))
        {
            return AdminResult<TResponse>.Refused(ErrorCode.BrokerNotAvailable);
        }
        var outcome = await cluster.Send<TResponse>(broker, request, new(cluster.LeftMs(deadline)));
        return outcome.TryResponse(out var response)
            ? AdminResult<TResponse>.Ok(response)
            : AdminResult<TResponse>.NoResponse(outcome);
    }

    private static LogDirectoryDescription Read(DescribeLogDirsResponseResult directory)
    {
        var replicas = directory.Topics.SelectMany(static topic => topic.Partitions.Select(one =>
            new StoredReplica(
                new(topic.Name, one.PartitionIndex), one.PartitionSize, one.OffsetLag, one.IsFutureKey)
            {
                IsDamaged = one.IsDamaged,
                RemoteBytes = one.RemoteSize < 0 ? null : one.RemoteSize,
            }));
        return new(directory.LogDir, directory.ErrorCode, [.. replicas.OrderBy(static one => one.Partition)])
        {
            TotalBytes = directory.TotalBytes < 0 ? null : directory.TotalBytes,
            UsableBytes = directory.UsableBytes < 0 ? null : directory.UsableBytes,
            IsCordoned = directory.IsCordoned,
        };
    }
}

/// <summary>One log directory of a broker. An offline directory has KAFKA_STORAGE_ERROR.</summary>
public sealed record LogDirectoryDescription(
    string Path, ErrorCode Error, IReadOnlyList<StoredReplica> Replicas)
{
    /// <summary>The size of the directory's file system; null if unknown.</summary>
    public long? TotalBytes { get; init; }

    public long? UsableBytes { get; init; }

    internal bool IsCordoned { get; init; }
}

/// <summary>A replica in a log directory.</summary>
/// <param name="Partition">The replica's partition.</param>
/// <param name="SizeBytes">The size of its segments.</param>
/// <param name="OffsetLag">
/// How far it is behind the high watermark, or a future replica behind its source.
/// </param>
/// <param name="IsFuture">True for the copy that a move between directories is writing.</param>
public sealed record StoredReplica(TopicPartition Partition, long SizeBytes, long OffsetLag, bool IsFuture)
{
    /// <summary>Whether fetches fail on some of its records. Kafka does not report that.</summary>
    internal bool IsDamaged { get; init; }

    /// <summary>The bytes in the object store. Only the leader of a tiered partition reports them.</summary>
    internal long? RemoteBytes { get; init; }
}
