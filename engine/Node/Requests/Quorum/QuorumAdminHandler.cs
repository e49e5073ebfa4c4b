using System;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Node.Requests.Quorum;

/// <summary>Runs a voter change request, and responds once the change is committed or has failed.</summary>
public sealed class QuorumAdminHandler<TRequest>(Func<TRequest, EngineTask<IResponse>> answer)
    : RequestHandler<TRequest>
    where TRequest : class, IRequest<TRequest>
{
    protected override void Handle(Exchange exchange, TRequest request) => _ = Answer(exchange, request);

    private async EngineTask Answer(Exchange exchange, TRequest request) =>
        exchange.Respond(await answer(request));
}
