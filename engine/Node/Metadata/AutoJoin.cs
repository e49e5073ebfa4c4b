using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Quorum;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Metadata;

/// <summary>
/// Adds this controller to a dynamic quorum (controller.quorum.auto.join.enable, KIP-853). It first removes
/// the voter that has its node id and an earlier directory.
/// </summary>
/// <remarks>
/// A process joins only once. Otherwise it would undo its own removal, and the operator would then stop a
/// voter that the majority needs (KAFKA-19850).
/// </remarks>
internal sealed class AutoJoin(
    Voter own, MetadataQuorum quorum, ClusterMetadata metadata, ControllerLink controller)
{
    private const int CheckMs = 1_000;
    private const int TimeoutMs = 2_000;

    /// <summary>Runs until this node is a voter. A refused request is repeated at the next check.</summary>
    /// <param name="shard">Gives the timer.</param>
    /// <param name="host">Replaces a wildcard address, unless the earlier voter has a host.</param>
    public async EngineTask Run(IShard shard, string host)
    {
        var hasJoined = false;
        while (metadata.Problem is null && !hasJoined)
        {
            await shard.Delay(CheckMs);
            if (quorum.Voters.Has(own.Key))
            {
                hasJoined = await IsCommittedVoter();
            }
            else if (quorum.Voters is { IsDynamic: true } voters && voters.Find(own.Key.Node) is { } earlier)
            {
                host = earlier.Endpoints is [{ IsReachable: true } known, ..] ? known.Address.Host : host;
                _ = await controller.Ask<RemoveRaftVoterResponse>(Removal(earlier.Key), TimeoutMs);
            }
            else if (quorum.Voters.IsDynamic)
            {
                var response = await controller.Ask<AddRaftVoterResponse>(Addition(host), TimeoutMs);
                hasJoined = response is { ErrorCode: ErrorCode.None };
                if (response is { ErrorCode: ErrorCode.RequestTimedOut })
                {
                    shard.Trace.Mark("quorum.join-refused");
                }
            }
        }
    }

    /// <summary>
    /// Asks the leader, because the local log may lack a removal from before the start. The local log may
    /// also have an addition that the next leader discards.
    /// </summary>
    private async EngineTask<bool> IsCommittedVoter()
    {
        var logEnd = quorum.LogEnd;
        var request = new DescribeQuorumRequest
        {
            Topics = [new() { TopicName = MetadataQuorum.Topic, Partitions = [new()] }],
        };
        return await controller.Ask<DescribeQuorumResponse>(request, TimeoutMs)
                is { Topics: [{ Partitions: [{ ErrorCode: ErrorCode.None } told] }] }
            && told.HighWatermark >= logEnd.Value
            && told.CurrentVoters.Exists(it =>
                new ReplicaKey(new NodeId(it.ReplicaId), it.ReplicaDirectoryId).Matches(own.Key));
    }

    private RemoveRaftVoterRequest Removal(ReplicaKey earlier) => new()
    {
        ClusterId = quorum.ClusterId,
        VoterId = earlier.Node.Value,
        VoterDirectoryId = earlier.Directory,
    };

    private AddRaftVoterRequest Addition(string host) => new()
    {
        ClusterId = quorum.ClusterId,
        TimeoutMs = TimeoutMs,
        VoterId = own.Key.Node.Value,
        VoterDirectoryId = own.Key.Directory,
        Listeners =
        [
            .. own.Endpoints.Select(endpoint => new AddRaftVoterRequestListener
            {
                Name = endpoint.ListenerName,
                Host = endpoint.IsReachable ? endpoint.Address.Host : host,
                Port = (ushort)endpoint.Address.Port,
            }),
        ],
    };
}
