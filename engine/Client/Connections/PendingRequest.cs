using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// A request that is queued or in flight. It completes exactly once, with a response or a failure.
/// </summary>
internal abstract class PendingRequest(IRequest request, RequestOptions terms)
{
    public const short NotSent = -1;

    public IRequest Request => request;

    public RequestOptions Terms => terms;

    /// <summary>The request's entry in the connection's deadline queue.</summary>
    public HeapHandle Deadline { get; set; }

    public Instant DeadlineAt { get; set; }

    /// <summary>Throttle time of the response in milliseconds; 0 before the response has been read.</summary>
    public abstract int ThrottleTimeMs { get; }

    /// <summary>The API version in which the request was sent, or <see cref="NotSent"/>.</summary>
    public short Version { get; set; } = NotSent;

    public int CorrelationId { get; set; }

    /// <summary>The response's buffer, if the caller borrows it.</summary>
    public Lease? Buffer { get; set; }

    public bool IsSent => Version != NotSent;

    public bool IsDone { get; private set; }

    /// <summary>
    /// Parses the response body without completing the request. Throws
    /// <see cref="MalformedMessageException"/> on bad input.
    /// </summary>
    public abstract void Read(ref WireReader reader);

    /// <summary>Replaces <see cref="Read"/> if the response has this request's API and version.</summary>
    public virtual bool TryTake(IDecodedResponse decoded) => false;

    /// <summary>
    /// Completes the request after its response was parsed, or after sending if it expects no response.
    /// </summary>
    public void Finish()
    {
        Invariant.Assert(!IsDone);
        Invariant.Assert(IsSent);
        IsDone = true;
        OnFinished();
    }

    public void Fail(RequestStatus status, CloseReason reason)
    {
        Invariant.Assert(!IsDone);
        Invariant.Assert(status != RequestStatus.Responded);
        IsDone = true;
        OnFailed(status, reason);
    }

    protected abstract void OnFinished();

    protected abstract void OnFailed(RequestStatus status, CloseReason reason);
}
