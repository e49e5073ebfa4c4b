using System.Diagnostics.CodeAnalysis;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The result of a request. Callers may keep the byte fields of the response, unless they are borrowed.
/// </summary>
/// <param name="Status">Whether the request got a response, or how it failed.</param>
/// <param name="Response">The response; null after a failure and if none is expected (acks=0).</param>
/// <param name="Version">The API version of the request; -1 if it was not sent.</param>
/// <param name="Reason">Why the connection ended, when the status is Closed.</param>
public readonly record struct RequestOutcome<TResponse>(
    RequestStatus Status, TResponse? Response, short Version, CloseReason Reason)
    where TResponse : class, IResponse<TResponse>
{
    private const short NotSent = -1;

    /// <summary>Holds the response's bytes if <see cref="RequestOptions.BorrowsBuffer"/> is set.</summary>
    public Lease? Buffer { get; init; }

    public bool HasResponse => Status == RequestStatus.Responded;

    /// <summary>
    /// True if the broker was unreachable or did not respond, so another broker is worth trying.
    /// </summary>
    public bool HasFailed => Status is RequestStatus.Closed or RequestStatus.TimedOut;

    /// <summary>True if the broker may have received and executed the request.</summary>
    public bool WasSent => Version != NotSent;

    /// <summary>Gets the response. Returns false after a failure and if none was expected.</summary>
    public bool TryResponse([NotNullWhen(true)] out TResponse? response)
    {
        response = Response;
        return response is not null;
    }

    /// <summary>The status as a Kafka error code; None on success. A TLS failure counts as SASL's.</summary>
    public ErrorCode Error => Status switch
    {
        RequestStatus.Responded => ErrorCode.None,
        RequestStatus.Closed when Reason == CloseReason.Authentication => ErrorCode.SaslAuthenticationFailed,
        RequestStatus.Closed => ErrorCode.NetworkException,
        RequestStatus.TimedOut => ErrorCode.RequestTimedOut,
        RequestStatus.Unsupported => ErrorCode.UnsupportedVersion,
        RequestStatus.QueueFull => ErrorCode.ThrottlingQuotaExceeded,
        _ => throw new InvariantException($"no such status: {Status}"),
    };

    public static RequestOutcome<TResponse> Responded(TResponse? response, short version) =>
        new(RequestStatus.Responded, response, version, default);

    public static RequestOutcome<TResponse> Failed(
        RequestStatus status, short version = NotSent, CloseReason reason = default) =>
        new(status, null, version, reason);
}

/// <summary>The ways in which a request can end.</summary>
public enum RequestStatus
{
    /// <summary>The broker responded. The response may contain error codes.</summary>
    Responded,

    /// <summary>Connecting failed, or the connection closed before the response arrived.</summary>
    Closed,

    /// <summary>The deadline passed before the response arrived.</summary>
    TimedOut,

    /// <summary>Broker and client have no version of the API in common. Nothing was sent.</summary>
    Unsupported,

    /// <summary>Too many requests are already queued for this broker. Nothing was sent.</summary>
    QueueFull,
}
