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
            _ => Send<FetchSnapshotResponse>(leader, request),
        });
        if (response is { Error: ErrorCode.None })
        {
            var words = $"the leader of epoch {epoch} took a flawed {request.ApiKey} of epoch {call.Epoch}";
            line.Client.Check(new BrokenPromise("K13", words));
        }
    }

    private async EngineTask<QuorumResponse?> Send<T>(NodeId leader, IRequest request)
        where T : class, IResponse<T> =>
        await line.SendTo<T>(leader.Value, request, port: NodeProperties.ControllerPort) is { } response
            ? QuorumWire.Read(response)
            : null;
}
