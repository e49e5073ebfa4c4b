using System.Threading.Tasks;
using Testbed.Wire;

namespace Testbed.Testing;

/// <summary>
/// Sees the requests and responses of one client's connection. The proxy waits for each call, so a tap can
/// hold a request while it kills the client.
/// </summary>
internal interface IConnectionTap
{
    /// <summary>The proxy calls this before the rules. A null result leaves the request to them.</summary>
    Task<RuleEffect?> OnRequest(IRequest request);

    /// <summary>
    /// The proxy calls this after the broker has acted, and before the client gets the response.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <param name="response">Null for a Produce request with acks=0.</param>
    /// <returns>False to close the connection instead.</returns>
    Task<bool> OnResponse(IRequest request, IResponse? response);

    /// <summary>The proxy calls this instead for a version that it cannot read.</summary>
    void OnUnknownVersion(ApiKey api, short version);

    /// <summary>The proxy calls this last, also if a request has got no response.</summary>
    void OnClosed();
}
