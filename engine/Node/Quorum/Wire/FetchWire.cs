using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>Converts Raft messages to and from Fetch version 18.</summary>
internal static class FetchWire
{
    private const int MaxBytes = 8 * 1024 * 1024;

    /// <summary>The fixed topic id of the metadata log.</summary>
    private static readonly Uuid TopicId = new(0, 1);

    public static FetchRequest Write(FetchCall call) => new()
    {
        ClusterId = call.ClusterId,
        ReplicaState = new FetchRequestReplicaState { ReplicaId = call.From.Node.Value },
        MaxWaitMs = call.MaxWaitMs,
        MaxBytes = MaxBytes,
        Topics =
        [
            new FetchRequestTopic
            {
                TopicId = TopicId,
                Partitions =
                [
                    new FetchRequestPartition
                    {
                        CurrentLeaderEpoch = call.Epoch.Value,
                        FetchOffset = call.LogEnd.Start.Value,
                        LastFetchedEpoch = call.LogEnd.Epoch.Value,
                        PartitionMaxBytes = MaxBytes,
                        ReplicaDirectoryId = call.From.Directory,
                        HighWatermark = call.HighWatermark.Value,
                    },
                ],
            },
        ],
    };

    public static FetchCall? Read(FetchRequest request)
    {
        if (request.Topics is not [{ Partitions: [{ Partition: 0 } asked] } topic]
            || topic.TopicId != TopicId)
        {
            return null;
        }
        var sender = int.Max(request.ReplicaId, request.ReplicaState.ReplicaId);    // moved in version 15
        return new FetchCall(
            request.ClusterId ?? "",
            new ReplicaKey(new NodeId(sender), asked.ReplicaDirectoryId),
            ReplicaKey.None,
            new LeaderEpoch(asked.CurrentLeaderEpoch),
            new EpochStart(new LeaderEpoch(asked.LastFetchedEpoch), new Offset(asked.FetchOffset)),
            new Offset(asked.HighWatermark),
            request.MaxWaitMs);
    }

    public static FetchResponse Write(QuorumResponse reply)
    {
        var told = new FetchResponsePartitionData
        {
            ErrorCode = reply.Error,
            HighWatermark = Offset.None.Value,
            CurrentLeader = new FetchResponseLeaderIdAndEpoch
            {
                LeaderId = reply.Leader.Value,
                LeaderEpoch = reply.Epoch.Value,
            },
            Records = RecordData.Empty,
        };
        if (reply is QuorumFetchResponse fetched)
        {
            Write(fetched, told);
        }
        var response = new FetchResponse { ErrorCode = TopLevelError.Of(reply.Error) };
        response.Responses.Add(
            new FetchResponseFetchableTopicResponse { TopicId = TopicId, Partitions = [told] });
        if (reply.LeaderAddress is { } address)
        {
            response.NodeEndpoints.Add(new FetchResponseNodeEndpoint
            {
                NodeId = reply.Leader.Value,
                Host = address.Host,
                Port = address.Port,
            });
        }
        return response;
    }

    /// <summary>
    /// Returns null unless the response has exactly one partition and its batches are valid.
    /// </summary>
    public static QuorumResponse? Read(FetchResponse response)
    {
        if (response.Responses is not [{ Partitions: [var told] }])
        {
            return null;
        }
        var reply = Read(told);
        return reply is not null && response.NodeEndpoints is [var at]
            ? reply with { LeaderAddress = new NetworkAddress(at.Host, at.Port) }
            : reply;
    }

    private static QuorumResponse? Read(FetchResponsePartitionData told)
    {
        var epoch = new LeaderEpoch(told.CurrentLeader.LeaderEpoch);
        var leader = new NodeId(told.CurrentLeader.LeaderId);
        if (told.ErrorCode != ErrorCode.None)
        {
            return new QuorumResponse(told.ErrorCode, epoch, leader);
        }
        var (diverging, snapshot) = (told.DivergingEpoch, told.SnapshotId);
        var batches = BatchBytes.TryRead(told.Records.Memory.ToArray());
        return batches is null ? null : new QuorumFetchResponse(epoch, leader, new Offset(told.HighWatermark))
        {
            Batches = batches,
            Diverging = diverging.EndOffset < 0
                ? null
                : new EpochStart(new LeaderEpoch(diverging.Epoch), new Offset(diverging.EndOffset)),
            Snapshot = snapshot.EndOffset < 0
                ? null
                : new SnapshotId(new Offset(snapshot.EndOffset), new LeaderEpoch(snapshot.Epoch)),
        };
    }

    private static void Write(QuorumFetchResponse reply, FetchResponsePartitionData told)
    {
        told.HighWatermark = reply.HighWatermark.Value;
        told.Records = RecordData.Copied(BatchBytes.Join(reply.Batches));
        if (reply.Diverging is { } end)
        {
            told.DivergingEpoch = new FetchResponseEpochEndOffset
            {
                Epoch = end.Epoch.Value,
                EndOffset = end.Start.Value,
            };
        }
        if (reply.Snapshot is { } snapshot)
        {
            told.SnapshotId = new FetchResponseSnapshotId
            {
                EndOffset = snapshot.End.Value,
                Epoch = snapshot.Epoch.Value,
            };
        }
    }
}
