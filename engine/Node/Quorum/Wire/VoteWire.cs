using Testbed.Foundation;
using Testbed.Log;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>Converts Raft messages to and from Vote version 2.</summary>
internal static class VoteWire
{
    public static VoteRequest Write(VoteCall call) => new()
    {
        ClusterId = call.ClusterId,
        VoterId = call.To.Node.Value,
        Topics =
        [
            new VoteRequestTopicData
            {
                TopicName = QuorumLog.Topic,
                Partitions =
                [
                    new VoteRequestPartitionData
                    {
                        ReplicaEpoch = call.Epoch.Value,
                        ReplicaId = call.From.Node.Value,
                        ReplicaDirectoryId = call.From.Directory,
                        VoterDirectoryId = call.To.Directory,
                        LastOffsetEpoch = call.LogEnd.Epoch.Value,
                        LastOffset = call.LogEnd.Start.Value,
                        PreVote = call.IsPreVote,
                    },
                ],
            },
        ],
    };

    /// <summary>Returns null unless the request names only the metadata partition.</summary>
    public static VoteCall? Read(VoteRequest request)
    {
        if (request.Topics is not [{ TopicName: QuorumLog.Topic, Partitions: [{ PartitionIndex: 0 } asked] }])
        {
            return null;
        }
        return new VoteCall(
            request.ClusterId ?? "",
            new ReplicaKey(new NodeId(asked.ReplicaId), asked.ReplicaDirectoryId),
            new ReplicaKey(new NodeId(request.VoterId), asked.VoterDirectoryId),
            new LeaderEpoch(asked.ReplicaEpoch),
            new EpochStart(new LeaderEpoch(asked.LastOffsetEpoch), new Offset(asked.LastOffset)),
            asked.PreVote);
    }

    public static VoteResponse Write(QuorumAnswer answer)
    {
        var response = new VoteResponse { ErrorCode = TopLevelError.Of(answer.Error) };
        response.Topics.Add(new VoteResponseTopicData
        {
            TopicName = QuorumLog.Topic,
            Partitions =
            [
                new VoteResponsePartitionData
                {
                    ErrorCode = answer.Error,
                    LeaderId = answer.Leader.Value,
                    LeaderEpoch = answer.Epoch.Value,
                    VoteGranted = answer is VoteAnswer { IsGranted: true },
                },
            ],
        });
        return response;
    }

    /// <summary>Returns null unless the response has exactly one partition.</summary>
    public static QuorumAnswer? Read(VoteResponse response)
    {
        if (response.Topics is not [{ Partitions: [var told] }])
        {
            return null;
        }
        var epoch = new LeaderEpoch(told.LeaderEpoch);
        var leader = new NodeId(told.LeaderId);
        return told.ErrorCode == ErrorCode.None
            ? new VoteAnswer(epoch, leader, told.VoteGranted)
            : new QuorumAnswer(told.ErrorCode, epoch, leader);
    }
}
