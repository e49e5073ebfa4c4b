using Testbed.Foundation;
using Testbed.Node.Quorum;
using Testbed.Wire;

namespace Testbed.Node.Requests.Quorum;

/// <summary>
/// Passes a Raft request from another replica of the metadata log to the quorum: Vote, BeginQuorumEpoch,
/// EndQuorumEpoch, Fetch or FetchSnapshot.
/// </summary>
public sealed class QuorumHandler<TRequest>(MetadataQuorum quorum) : RequestHandler<TRequest>
    where TRequest : class, IRequest<TRequest>
{
    protected override void Handle(Exchange exchange, TRequest request)
    {
        var caller = new Caller(exchange);
        if (QuorumWire.Read(request) is { } call)
        {
            quorum.Handle(call, caller);
        }
        else
        {
            caller.Respond(new QuorumResponse(ErrorCode.InvalidRequest, LeaderEpoch.None, NodeId.None));
        }
    }

    private sealed class Caller(Exchange exchange) : IQuorumCaller
    {
        /// <summary>Fetch has the leader's address from version 16 on, and Vote from version 1 on.</summary>
        private bool CanTellAddress => exchange.Version >= (TRequest.Api == ApiKey.Fetch ? 16 : 1);

        public void Respond(QuorumResponse response) => exchange.Respond(
            QuorumWire.Write(
                TRequest.Api, CanTellAddress ? response : response with { LeaderAddress = null }));
    }
}
