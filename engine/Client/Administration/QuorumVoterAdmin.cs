using Testbed.Foundation;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Adds and removes the voters of a dynamic quorum (KIP-853). The replicas come from
/// <see cref="Admin.DescribeQuorum"/>.
/// </summary>
public sealed class QuorumVoterAdmin(ClusterClient cluster)
{
    /// <summary>Makes an observer a voter. The other voters reach it at this listener.</summary>
    public async EngineTask<AdminResult<QuorumReplica>> Add(
        QuorumReplica observer, string listenerName, NetworkAddress address, long timeoutMs)
    {
        var request = new AddRaftVoterRequest
        {
            ClusterId = null,
            TimeoutMs = Admin.BrokerTimeoutMs(timeoutMs),
            VoterId = observer.Id.Value,
            VoterDirectoryId = observer.Directory,
            Listeners = [new() { Name = listenerName, Host = address.Host, Port = (ushort)address.Port }],
        };
        var outcome = await cluster.SendToController<AddRaftVoterResponse>(request, new(timeoutMs));
        return outcome.TryResponse(out var response)
            ? AdminResult<QuorumReplica>.Of([(response.ErrorCode, response.ErrorMessage)], observer)
            : AdminResult<QuorumReplica>.NoResponse(outcome);
    }

    public async EngineTask<AdminResult<QuorumReplica>> Remove(QuorumReplica voter, long timeoutMs)
    {
        var request = new RemoveRaftVoterRequest
        {
            ClusterId = null,
            VoterId = voter.Id.Value,
            VoterDirectoryId = voter.Directory,
        };
        var outcome = await cluster.SendToController<RemoveRaftVoterResponse>(request, new(timeoutMs));
        return outcome.TryResponse(out var response)
            ? AdminResult<QuorumReplica>.Of([(response.ErrorCode, response.ErrorMessage)], voter)
            : AdminResult<QuorumReplica>.NoResponse(outcome);
    }

    /// <summary>Removes a controller's registration (KIP-1312).</summary>
    internal async EngineTask<AdminResult<string>> Unregister(NodeId controller, long timeoutMs)
    {
        var outcome = await cluster.SendToController<UnregisterControllerResponse>(
            new UnregisterControllerRequest { ControllerId = controller.Value }, new(timeoutMs));
        return outcome.TryResponse(out var response)
            ? AdminResult<string>.Of([(response.ErrorCode, response.ErrorMessage)], $"{controller}")
            : AdminResult<string>.NoResponse(outcome);
    }
}
