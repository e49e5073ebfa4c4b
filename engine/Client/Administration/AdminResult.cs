using System;
using System.Collections.Generic;
using System.Diagnostics.CodeAnalysis;
using Testbed.Foundation;
using Testbed.Wire;

namespace Testbed.Client;

/// <summary>
/// The result of an admin call. An error here means that no response arrived or that the whole request was
/// rejected. Errors of individual topics are in the value.
/// </summary>
public readonly record struct AdminResult<T>(ErrorCode Error, string? Message, T? Value)
    where T : class
{
    [MemberNotNullWhen(true, nameof(Value))]
    public bool IsOk => Error == ErrorCode.None && Value is not null;

    /// <summary>True if a broker returned the error; false if no response arrived.</summary>
    public bool IsRefused { get; private init; }

    /// <summary>Maps the value with <paramref name="part"/> and keeps any error.</summary>
    internal AdminResult<TPart> With<TPart>(Func<T, TPart> part)
        where TPart : class =>
        new(Error, Message, Value is null ? null : part(Value)) { IsRefused = IsRefused };

    internal static AdminResult<T> Ok(T value) => new(ErrorCode.None, null, value);

    /// <summary>Returns the first error of a response's items, or else the value.</summary>
    internal static AdminResult<T> Of(IEnumerable<(ErrorCode Code, string? Message)> errors, T value)
    {
        foreach (var (code, message) in errors)
        {
            if (code != ErrorCode.None)
            {
                return Refused(code, message);
            }
        }
        return Ok(value);
    }

    internal static AdminResult<T> Failed(ErrorCode error, string? message = null) =>
        new(error, message, null);

    internal static AdminResult<T> Refused(ErrorCode error, string? message = null) =>
        new(error, message, null) { IsRefused = true };

    /// <summary>
    /// Builds the result of a request that got no response. A requested change may still have been applied.
    /// </summary>
    internal static AdminResult<T> NoResponse<TResponse>(in RequestOutcome<TResponse> outcome)
        where TResponse : class, IResponse<TResponse>
    {
        var message = outcome.Status switch
        {
            RequestStatus.TimedOut => "no broker answered in time",
            RequestStatus.Unsupported => "client and broker have no version of this API in common",
            RequestStatus.Closed => Describe(outcome.Reason),
            _ => null,
        };
        return Failed(outcome.Error, message);
    }

    private static string Describe(CloseReason reason) => reason switch
    {
        CloseReason.Refused => "the connection was refused",
        CloseReason.Unreachable => "the host name is unknown or there is no route to it",
        CloseReason.Timeout => "the broker did not answer in time",
        CloseReason.Malformed => "the response is not valid Kafka protocol",
        CloseReason.Authentication => "the TLS handshake or the SASL login has failed",
        CloseReason.NoQuorum => "the broker is waiting for a majority of its controllers",
        _ => "the connection was lost",
    };
}
