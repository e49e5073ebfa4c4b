using System.Diagnostics.CodeAnalysis;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The result of a request to the group coordinator. The error says why there is no response. The caller must
/// check the error codes inside a response.
/// </summary>
internal readonly record struct CoordinatorAnswer<TResponse>(
    ErrorCode Error, TResponse? Response, bool WasSent)
    where TResponse : class, IResponse<TResponse>
{
    public bool TryResponse([NotNullWhen(true)] out TResponse? response)
    {
        response = Response;
        return response is not null;
    }
}
