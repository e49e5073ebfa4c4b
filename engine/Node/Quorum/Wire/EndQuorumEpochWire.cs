using System.Linq;
using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>Converts Raft messages to and from EndQuorumEpoch version 1.</summary>
internal static class EndQuorumEpochWire
{
    public static EndQuorumEpochRequest Write(EndQuorumEpochCall call)
    {
        var told = new EndQuorumEpochRequestPartitionData
        {
            LeaderId = call.From.Node.Value,
            LeaderEpoch = call.Epoch.Value,
        };
        foreach (var successor in call.Successors)
        {
            told.PreferredCandidates.Add(new EndQuorumEpochRequestReplicaInfo
            {
                CandidateId = successor.Node.Value,
                CandidateDirectoryId = successor.Directory,
            });
        }
        var request = new EndQuorumEpochRequest { ClusterId = call.ClusterId };
        request.Topics.Add(
            new EndQuorumEpochRequestTopicData { TopicName = QuorumLog.Topic, Partitions = [told] });
        return request;
    }

    public static EndQuorumEpochCall? Read(EndQuorumEpochRequest request)
    {
        if (request.Topics is not [{ TopicName: QuorumLog.Topic, Partitions: [{ PartitionIndex: 0 } told] }])
        {
            return null;
        }
        return new EndQuorumEpochCall(
            request.ClusterId ?? "",
            new ReplicaKey(new NodeId(told.LeaderId), Uuid.Zero),
            ReplicaKey.None,
            new LeaderEpoch(told.LeaderEpoch),
            [
                .. told.PreferredCandidates.Select(static one =>
                    new ReplicaKey(new NodeId(one.CandidateId), one.CandidateDirectoryId)),
            ]);
    }

    public static EndQuorumEpochResponse Write(QuorumResponse reply)
    {
        var response = new EndQuorumEpochResponse { ErrorCode = TopLevelError.Of(reply.Error) };
        response.Topics.Add(new EndQuorumEpochResponseTopicData
        {
            TopicName = QuorumLog.Topic,
            Partitions =
            [
                new EndQuorumEpochResponsePartitionData
                {
                    ErrorCode = reply.Error,
                    LeaderId = reply.Leader.Value,
                    LeaderEpoch = reply.Epoch.Value,
                },
            ],
        });
        return response;
    }

    public static QuorumResponse? Read(EndQuorumEpochResponse response) =>
        response.Topics is [{ Partitions: [var told] }]
            ? new QuorumResponse(told.ErrorCode, new LeaderEpoch(told.LeaderEpoch), new NodeId(told.LeaderId))
            : null;
}
