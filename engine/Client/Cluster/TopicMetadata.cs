using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>The cached metadata of one topic. Its partitions are sorted by index, from 0.</summary>
public sealed class TopicMetadata
{
    private const long NotStale = -1;

    private readonly SortedDictionary<int, PartitionMetadata> _partitions = [];

    /// <summary>
    /// Merges a Metadata response with the previous cache entry. The client numbers its Metadata requests in
    /// ascending order, and <paramref name="requestNumber"/> identifies the request that got this response.
    /// </summary>
    internal TopicMetadata(
        string name, MetadataResponseTopic topic, TopicMetadata? before, long requestNumber)
    {
        Name = name;
        Id = topic.TopicId;
        Error = topic.ErrorCode;
        foreach (var partition in topic.Partitions)
        {
            _partitions[partition.PartitionIndex] = Newer(Read(partition), before);
        }
        if (before is not null && PartitionCount == 0 && Error.IsRetriable())
        {
            // Keep the known partitions, so that the producer can still choose partitions for records.
            (Id, _partitions) = (before.Id, before._partitions);
        }
        StaleSince = before is not null && before.StaleSince >= requestNumber ? before.StaleSince : NotStale;
    }

    public string Name { get; }

    /// <summary>The topic id; zero if the broker reports none.</summary>
    public Uuid Id { get; }

    public ErrorCode Error { get; }

    public int PartitionCount => _partitions.Count;

    public IReadOnlyCollection<PartitionMetadata> Partitions => _partitions.Values;

    internal bool HasAllLeaders => Error == ErrorCode.None
        && _partitions.Values.All(static partition => partition.Leader != NodeId.None);

    public bool IsStale => StaleSince != NotStale;

    /// <summary>
    /// The number of the last Metadata request before the topic was marked stale. Only the response to a
    /// later request makes it fresh. -1 while the topic is fresh.
    /// </summary>
    private long StaleSince { get; set; }

    public bool TryPartition(int index, out PartitionMetadata partition) =>
        _partitions.TryGetValue(index, out partition!);

    /// <summary>True if the topic id or partition count differs, or a leader epoch is higher.</summary>
    internal bool IsNewerThan(TopicMetadata before) =>
        Id != before.Id
        || PartitionCount != before.PartitionCount
        || _partitions.Values.Any(partition =>
            before.TryPartition(partition.Index, out var known) && partition.Epoch > known.Epoch);

    internal void MarkStale(long requestCount) => StaleSince = requestCount;

    internal void Put(PartitionMetadata partition) => _partitions[partition.Index] = partition;

    /// <summary>
    /// Returns the entry with the higher leader epoch, because a lagging broker may report an old leader.
    /// Epochs are compared only if the topic id is unchanged.
    /// </summary>
    private PartitionMetadata Newer(PartitionMetadata received, TopicMetadata? before)
    {
        var isSameTopic = before is not null && before.Id == Id;
        return isSameTopic && before!.TryPartition(received.Index, out var known)
            && received.Epoch < known.Epoch && received.Epoch != LeaderEpoch.None
            ? known
            : received;
    }

    private static PartitionMetadata Read(MetadataResponsePartition partition) => new(
        partition.PartitionIndex,
        partition.ErrorCode,
        new NodeId(partition.LeaderId),
        new LeaderEpoch(partition.LeaderEpoch),
        partition.ReplicaNodes,
        partition.IsrNodes);
}

/// <summary>
/// The cached metadata of one partition. The leader is <see cref="NodeId.None"/> while there is none.
/// </summary>
public sealed record PartitionMetadata(
    int Index,
    ErrorCode Error,
    NodeId Leader,
    LeaderEpoch Epoch,
    IReadOnlyList<int> Replicas,
    IReadOnlyList<int> Isr);
