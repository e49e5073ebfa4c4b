using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// The ApiVersions request that starts every connection. A broker that lacks the requested version returns
/// UNSUPPORTED_VERSION (35) in a version 0 response (KIP-511), so the error code is read first.
/// </summary>
internal sealed class PendingApiVersions(
    ApiVersionsRequest request, RequestOptions terms, IVersionsListener listener)
    : PendingRequest(request, terms)
{
    private ApiVersionsResponse? _response;

    public override int ThrottleTimeMs => _response?.ThrottleTimeMs ?? 0;

    public override void Read(ref WireReader reader)
    {
        var probe = reader;
        var isRefused = probe.ReadErrorCode() == ErrorCode.UnsupportedVersion;
        _response = ApiVersionsResponse.Read(ref reader, isRefused ? (short)0 : Version);
        reader.RequireEnd();
    }

    protected override void OnFinished() => listener.OnVersions(_response!, Version);

    /// <summary>Reports nothing, because the connection is closed whenever this request fails.</summary>
    protected override void OnFailed(RequestStatus status, CloseReason reason) =>
        Invariant.Assert(status != RequestStatus.Unsupported);
}

/// <summary>Receives the response to a <see cref="PendingApiVersions"/>.</summary>
internal interface IVersionsListener
{
    void OnVersions(ApiVersionsResponse response, short askedVersion);
}
