using Testbed.Foundation;
using Testbed.Node.Metadata;
using Testbed.Node.Requests.Quorum;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Node.Requests.Admin;

/// <summary>
/// Handles Envelope, version 0 (KIP-590), in which another node forwards a request to the controller.
/// Responds with NOT_CONTROLLER if this node is not, or no longer, the active controller. The request may or
/// may not have taken effect in that case.
/// </summary>
public sealed class EnvelopeHandler(IShard shard, ActiveController controller)
    : RequestHandler<EnvelopeRequest>
{
    protected override void Handle(Exchange exchange, EnvelopeRequest request)
    {
        if (Envelopes.Unwrap(request, out var version) is { } inner && controller.Takes(inner.ApiKey))
        {
            _ = Respond(exchange, inner, version);
        }
        else
        {
            exchange.Respond(new EnvelopeResponse { ErrorCode = ErrorCode.InvalidRequest });
        }
    }

    private async EngineTask Respond(Exchange exchange, IRequest request, short version)
    {
        var response = await controller.Respond(request);
        if (response is DescribeQuorumResponse quorum)
        {
            DescribeQuorumHandler.Fit(quorum, version);
        }
        exchange.Respond(response is null
            ? new EnvelopeResponse { ErrorCode = ErrorCode.NotController }
            : Envelopes.Wrap(shard.Buffers, response, version));
    }
}
