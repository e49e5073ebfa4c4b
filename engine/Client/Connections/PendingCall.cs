using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>A pending request whose caller awaits the typed response.</summary>
internal sealed class PendingCall<TResponse>(IShard shard, IRequest request, RequestOptions terms)
    : PendingRequest(request, terms)
    where TResponse : class, IResponse<TResponse>
{
    private TResponse? _response;

    public EngineOp<RequestOutcome<TResponse>> Done { get; } = new(shard);

    public override int ThrottleTimeMs => _response?.ThrottleTimeMs ?? 0;

    public override void Read(ref WireReader reader)
    {
        _response = TResponse.Read(ref reader, Version);
        reader.RequireEnd();
    }

    public override bool TryTake(IDecodedResponse decoded)
    {
        _response = Terms.BorrowsBuffer && decoded.Version == Version ? decoded.Response as TResponse : null;
        return _response is not null;
    }

    protected override void OnFinished() =>
        Done.Complete(RequestOutcome<TResponse>.Responded(_response, Version) with { Buffer = Buffer });

    protected override void OnFailed(RequestStatus status, CloseReason reason) =>
        Done.Complete(RequestOutcome<TResponse>.Failed(status, Version, reason));
}
