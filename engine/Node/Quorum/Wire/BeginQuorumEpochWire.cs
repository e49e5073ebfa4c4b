using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Node.Quorum;

/// <summary>Converts Raft messages to and from BeginQuorumEpoch version 1.</summary>
internal static class BeginQuorumEpochWire
{
    public static BeginQuorumEpochRequest Write(BeginQuorumEpochCall call) => new()
    {
        ClusterId = call.ClusterId,
        VoterId = call.To.Node.Value,
        LeaderEndpoints = call.LeaderEndpoint is not { } endpoint ? [] :
        [
            new BeginQuorumEpochRequestLeaderEndpoint
            {
                Name = endpoint.ListenerName,
                Host = endpoint.Address.Host,
                Port = (ushort)endpoint.Address.Port,
            },
        ],
        Topics =
        [
            new BeginQuorumEpochRequestTopicData
            {
                TopicName = QuorumLog.Topic,
                Partitions =
                [
                    new BeginQuorumEpochRequestPartitionData
                    {
                        VoterDirectoryId = call.To.Directory,
                        LeaderId = call.From.Node.Value,
                        LeaderEpoch = call.Epoch.Value,
                    },
                ],
            },
        ],
    };

    public static BeginQuorumEpochCall? Read(BeginQuorumEpochRequest request)
    {
        if (request.Topics is not [{ TopicName: QuorumLog.Topic, Partitions: [{ PartitionIndex: 0 } told] }])
        {
            return null;
        }
        return new BeginQuorumEpochCall(
            request.ClusterId ?? "",
            new ReplicaKey(new NodeId(told.LeaderId), Uuid.Zero),
            new ReplicaKey(new NodeId(request.VoterId), told.VoterDirectoryId),
            new LeaderEpoch(told.LeaderEpoch))
        {
            LeaderEndpoint = request.LeaderEndpoints is [var endpoint, ..]
                ? new VoterEndpoint(endpoint.Name, new NetworkAddress(endpoint.Host, endpoint.Port))
                : null,
        };
    }

    public static BeginQuorumEpochResponse Write(QuorumResponse reply)
    {
        var response = new BeginQuorumEpochResponse { ErrorCode = TopLevelError.Of(reply.Error) };
        response.Topics.Add(new BeginQuorumEpochResponseTopicData
        {
            TopicName = QuorumLog.Topic,
            Partitions =
            [
                new BeginQuorumEpochResponsePartitionData
                {
                    ErrorCode = reply.Error,
                    LeaderId = reply.Leader.Value,
                    LeaderEpoch = reply.Epoch.Value,
                },
            ],
        });
        return response;
    }

    public static QuorumResponse? Read(BeginQuorumEpochResponse response) =>
        response.Topics is [{ Partitions: [var told] }]
            ? new QuorumResponse(told.ErrorCode, new LeaderEpoch(told.LeaderEpoch), new NodeId(told.LeaderId))
            : null;
}
