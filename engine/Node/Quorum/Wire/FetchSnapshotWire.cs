using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>Converts Raft messages to and from FetchSnapshot version 1.</summary>
internal static class FetchSnapshotWire
{
    private const int MaxBytes = 8 * 1024 * 1024;

    public static FetchSnapshotRequest Write(FetchSnapshotCall call) => new()
    {
        ClusterId = call.ClusterId,
        ReplicaId = call.From.Node.Value,
        MaxBytes = MaxBytes,
        Topics =
        [
            new FetchSnapshotRequestTopicSnapshot
            {
                Name = QuorumLog.Topic,
                Partitions =
                [
                    new FetchSnapshotRequestPartitionSnapshot
                    {
                        CurrentLeaderEpoch = call.Epoch.Value,
                        SnapshotId = new FetchSnapshotRequestSnapshotId
                        {
                            EndOffset = call.Snapshot.End.Value,
                            Epoch = call.Snapshot.Epoch.Value,
                        },
                        Position = call.Position,
                        ReplicaDirectoryId = call.From.Directory,
                    },
                ],
            },
        ],
    };

    public static FetchSnapshotCall? Read(FetchSnapshotRequest request)
    {
        if (request.Topics is not [{ Name: QuorumLog.Topic, Partitions: [{ Partition: 0 } asked] }])
        {
            return null;
        }
        var id = asked.SnapshotId;
        return new FetchSnapshotCall(
            request.ClusterId ?? "",
            new ReplicaKey(new NodeId(request.ReplicaId), asked.ReplicaDirectoryId),
            ReplicaKey.None,
            new LeaderEpoch(asked.CurrentLeaderEpoch),
            new SnapshotId(new Offset(id.EndOffset), new LeaderEpoch(id.Epoch)),
            asked.Position);
    }

    public static FetchSnapshotResponse Write(QuorumResponse reply)
    {
        var told = new FetchSnapshotResponsePartitionSnapshot
        {
            ErrorCode = reply.Error,
            CurrentLeader = new FetchSnapshotResponseLeaderIdAndEpoch
            {
                LeaderId = reply.Leader.Value,
                LeaderEpoch = reply.Epoch.Value,
            },
            UnalignedRecords = RecordData.Empty,
        };
        if (reply is QuorumSnapshotResponse part)
        {
            told.SnapshotId.EndOffset = part.Snapshot.End.Value;
            told.SnapshotId.Epoch = part.Snapshot.Epoch.Value;
            told.Size = part.SizeBytes;
            told.Position = part.Position;
            told.UnalignedRecords = RecordData.Copied(part.Bytes);
        }
        var response = new FetchSnapshotResponse { ErrorCode = TopLevelError.Of(reply.Error) };
        response.Topics.Add(
            new FetchSnapshotResponseTopicSnapshot { Name = QuorumLog.Topic, Partitions = [told] });
        return response;
    }

    public static QuorumResponse? Read(FetchSnapshotResponse response)
    {
        if (response.Topics is not [{ Partitions: [var told] }])
        {
            return null;
        }
        var epoch = new LeaderEpoch(told.CurrentLeader.LeaderEpoch);
        var leader = new NodeId(told.CurrentLeader.LeaderId);
        return told.ErrorCode != ErrorCode.None
            ? new QuorumResponse(told.ErrorCode, epoch, leader)
            : new QuorumSnapshotResponse(
                epoch,
                leader,
                new SnapshotId(new Offset(told.SnapshotId.EndOffset), new LeaderEpoch(told.SnapshotId.Epoch)),
                told.Size,
                told.Position,
                told.UnalignedRecords.Memory.ToArray());
    }
}
