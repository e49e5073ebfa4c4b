using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// A partition in a Fetch request, with its seek version and leader at the time of the request.
/// </summary>
internal readonly record struct FetchPart(AssignedPartition Partition, int Version, PartitionLeader Leader)
{
    /// <summary>False if a seek or an unassignment has happened since the request was built.</summary>
    public bool IsCurrent => Partition.Version == Version;

    public bool IsAnsweredBy(FetchResponsePartitionData answer) =>
        answer.PartitionIndex == Partition.Id.Partition;

    public FetchWish Wish(int bytesMax) =>
        new(
            Partition.Id,
            Leader.TopicId,
            Partition.Position,
            Leader.Epoch,
            Partition.LastEpoch,
            Offset.None,
            bytesMax);
}
