using System;
using Testbed.Foundation;
using Testbed.Log;
using Testbed.Models.Histories;
using Testbed.Node.Quorum;
using Testbed.Sim.Plans;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Sim.Workloads;

/// <summary>
/// Checks promise K13 with Raft requests that have one flaw each. The quorum's leader must refuse them.
/// </summary>
internal sealed class FlawedQuorumCalls(AdminLine line)
{
    private const string ClusterId = NodeProperties.ClusterId;

    public async EngineTask Send(NodeId leader, LeaderEpoch epoch)
    {
        var to = new ReplicaKey(leader, Uuid.Zero);
        var from = new ReplicaKey(new NodeId(AdminLine.UnknownNode), AdminLine.UnknownId);
        var (earlier, later) = (new LeaderEpoch(epoch.Value - 1), new LeaderEpoch(epoch.Value + 1_000));
        var last = new LeaderEpoch(int.MaxValue);
        var call = line.OneOf<QuorumCall>(
            new BeginQuorumEpochCall(ClusterId, from, to, line.OneOf(earlier, epoch, last)),
            new EndQuorumEpochCall(ClusterId, from, to, line.OneOf(earlier, epoch, last), [to]),
            new VoteCall(ClusterId, to, to, later, default, IsPreVote: false),
            new VoteCall(ClusterId, from, to, epoch, new EpochStart(later, Offset.Zero), IsPreVote: false),
            new FetchCall(ClusterId, from, to, line.OneOf(earlier, later), default, Offset.Zero, 0),
            new FetchCall("of-another-cluster", from, to, epoch, default, Offset.Zero, 0),
            new FetchSnapshotCall(ClusterId, from, to, epoch, new(Offset.Zero, later), line.OneOf(-1, 0)));
        var request = QuorumWire.Write(call);
        var response = await (call switch
        {
            BeginQuorumEpochCall => Send<BeginQuorumEpochResponse>(leader, request),
            EndQuorumEpochCall => Send<EndQuorumEpochResponse>(leader, request),
            VoteCall => Send<VoteResponse>(leader, request),
            FetchCall => Send<FetchResponse>(leader, request),
            FetchSnapshotCall => Send<FetchSnapshotResponse>(leader, request),
        });
        if (response is { Error: ErrorCode.None })
        {
            var words = $"the leader of epoch {epoch} took a flawed {request.ApiKey} of epoch {call.Epoch}";
            line.Client.Check(new BrokenPromise("K13", words));
        }
    }

    /// <summary>Sends an update of a real voter, with a wrong epoch, cluster or id, or no address.</summary>
    public async EngineTask UpdateVoter(DescribeQuorumResponsePartitionData quorum)
    {
        var voter = line.OneOf(quorum.CurrentVoters);
        var host = SimNode.HostOf(new NodeId(voter.ReplicaId));
        var request = new UpdateRaftVoterRequest
        {
            ClusterId = ClusterId,
            CurrentLeaderEpoch = quorum.LeaderEpoch,
            VoterId = voter.ReplicaId,
            VoterDirectoryId = voter.ReplicaDirectoryId,
            Listeners = [new() { Name = "FORMER", Host = host, Port = NodeProperties.ControllerPort }],
            KRaftVersionFeature = new() { MaxSupportedVersion = 1 },
        };
        line.OneOf<Action>(
            () => request.CurrentLeaderEpoch--,
            () => request.CurrentLeaderEpoch += 1_000,
            () => request.ClusterId = "of-another-cluster",
            () => request.VoterId = AdminLine.UnknownNode,
            () => request.Listeners = [])();
        var response = await line.SendTo<UpdateRaftVoterResponse>(
            quorum.LeaderId, request, port: NodeProperties.ControllerPort);
        if (response is { ErrorCode: ErrorCode.None })
        {
            var words = $"the leader of epoch {quorum.LeaderEpoch} took a flawed update of voter "
                + $"{request.VoterId} in epoch {request.CurrentLeaderEpoch}";
            line.Client.Check(new BrokenPromise("K13", words));
        }
    }

    /// <summary>Sends any version in which the request fits.</summary>
    private async EngineTask<QuorumResponse?> Send<T>(NodeId leader, IRequest request)
        where T : class, IResponse<T>
    {
        var version = request is FetchRequest ? line.OneOf<short>(15, 16, 18) : line.OneOf<short>(0, 1, 2);
        var response = await line.SendTo<T>(leader.Value, request, version, NodeProperties.ControllerPort);
        return response is null ? null : QuorumWire.Read(response);
    }
}
