using System;
using Testbed.Wire;

namespace Testbed.Node.Requests;

/// <summary>
/// A handler that responds immediately with the result of a function of the request and, optionally, its
/// version. It suits APIs that need only local state and nothing from the connection.
/// </summary>
public sealed class AnswerHandler<TRequest>(Func<TRequest, short, IResponse> answer)
    : RequestHandler<TRequest>
    where TRequest : class, IRequest<TRequest>
{
    public AnswerHandler(Func<TRequest, IResponse> answer)
        : this((request, _) => answer(request))
    {
    }

    protected override void Handle(Exchange exchange, TRequest request) =>
        exchange.Respond(answer(request, exchange.Version));
}
