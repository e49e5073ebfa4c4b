using System;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>A request of a <see cref="ConnectionSetup"/>: ApiVersions or a step of the SASL login.</summary>
internal sealed class PendingSetup(IRequest request, RequestOptions terms, Action<IResponse> onResponse)
    : PendingRequest(request, terms)
{
    private IResponse? _response;

    public override int ThrottleTimeMs => _response?.ThrottleTimeMs ?? 0;

    /// <summary>
    /// A broker that lacks the requested version of ApiVersions returns UNSUPPORTED_VERSION (35) in a version
    /// 0 response (KIP-511), so the error code is read first.
    /// </summary>
    public override void Read(ref WireReader reader)
    {
        var probe = reader;
        var isRefused =
            Request.ApiKey == ApiKey.ApiVersions && probe.ReadErrorCode() == ErrorCode.UnsupportedVersion;
        _response = ApiCatalogue.ReadResponse(Request.ApiKey, ref reader, isRefused ? (short)0 : Version);
        reader.RequireEnd();
    }

    protected override void OnFinished() => onResponse(_response!);

    /// <summary>Reports nothing, because the connection is closed whenever this request fails.</summary>
    protected override void OnFailed(RequestStatus status, CloseReason reason) =>
        Invariant.Assert(status != RequestStatus.Unsupported);
}
