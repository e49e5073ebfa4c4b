using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Wire;
using Testbed.Wire.Messages;

namespace Testbed.Client;

/// <summary>
/// Creates, renews, expires and lists delegation tokens (KIP-48). Times are in milliseconds. A principal has
/// the form User:alice, and an HMAC is in base64.
/// </summary>
public sealed class TokenAdmin(ClusterClient cluster)
{
    private const short FirstVersionWithOwner = 3;

    /// <param name="owner">The principal as whom the token logs in; null for the caller.</param>
    /// <param name="renewers">The other principals that may renew and expire it.</param>
    /// <param name="lifetimeMs">The limit for renewals; -1 for the broker's limit.</param>
    /// <param name="timeoutMs">The longest wait for the response.</param>
    public EngineTask<AdminResult<DelegationToken>> Create(
        string? owner, IReadOnlyList<string> renewers, long lifetimeMs, long timeoutMs)
    {
        var request = new CreateDelegationTokenRequest { MaxLifetimeMs = lifetimeMs };
        if (owner is not null)
        {
            (request.OwnerPrincipalType, request.OwnerPrincipalName) = Split(owner);
        }
        foreach (var (type, name) in renewers.Select(Split))
        {
            request.Renewers.Add(new() { PrincipalType = type, PrincipalName = name });
        }
        var options = new RequestOptions(timeoutMs, owner is null ? default : FirstVersionWithOwner);
        return Send(request, options, (CreateDelegationTokenResponse it) => (it.ErrorCode, new DelegationToken
        {
            Id = it.TokenId,
            Hmac = Convert.ToBase64String(it.Hmac.Span),
            Owner = $"{it.PrincipalType}:{it.PrincipalName}",
            Requester = $"{it.TokenRequesterPrincipalType}:{it.TokenRequesterPrincipalName}",
            Renewers = renewers,
            IssuedAtMs = it.IssueTimestampMs,
            ExpiresAtMs = it.ExpiryTimestampMs,
            RenewableUntilMs = it.MaxTimestampMs,
        }));
    }

    /// <summary>Keeps a token valid for the period from now. -1 stands for the broker's period.</summary>
    public EngineTask<AdminResult<TokenExpiry>> Renew(string hmac, long periodMs, long timeoutMs) => Send(
        new RenewDelegationTokenRequest { Hmac = Convert.FromBase64String(hmac), RenewPeriodMs = periodMs },
        new RequestOptions(timeoutMs),
        static (RenewDelegationTokenResponse it) => (it.ErrorCode, new TokenExpiry(it.ExpiryTimestampMs)));

    /// <summary>Lets a token expire after the period. -1 removes it at once.</summary>
    public EngineTask<AdminResult<TokenExpiry>> Expire(string hmac, long periodMs, long timeoutMs) => Send(
        new ExpireDelegationTokenRequest
        {
            Hmac = Convert.FromBase64String(hmac),
            ExpiryTimePeriodMs = periodMs,
        },
        new RequestOptions(timeoutMs),
        static (ExpireDelegationTokenResponse it) => (it.ErrorCode, new TokenExpiry(it.ExpiryTimestampMs)));

    /// <summary>Lists the tokens of these owners that the caller may see. No owners stand for all.</summary>
    public EngineTask<AdminResult<IReadOnlyList<DelegationToken>>> Describe(
        IReadOnlyList<string> owners, long timeoutMs)
    {
        var request = new DescribeDelegationTokenRequest { Owners = null };
        foreach (var (type, name) in owners.Select(Split))
        {
            (request.Owners ??= []).Add(new() { PrincipalType = type, PrincipalName = name });
        }
        return Send<DescribeDelegationTokenResponse, IReadOnlyList<DelegationToken>>(
            request, new RequestOptions(timeoutMs), static it => (it.ErrorCode, it.Tokens.ConvertAll(Read)));
    }

    private static DelegationToken Read(DescribeDelegationTokenResponseDescribedDelegationToken row) => new()
    {
        Id = row.TokenId,
        Hmac = Convert.ToBase64String(row.Hmac.Span),
        Owner = $"{row.PrincipalType}:{row.PrincipalName}",
        Requester = $"{row.TokenRequesterPrincipalType}:{row.TokenRequesterPrincipalName}",
        Renewers = row.Renewers.ConvertAll(static one => $"{one.PrincipalType}:{one.PrincipalName}"),
        IssuedAtMs = row.IssueTimestamp,
        ExpiresAtMs = row.ExpiryTimestamp,
        RenewableUntilMs = row.MaxTimestamp,
    };

    private static (string Type, string Name) Split(string principal) =>
        principal.Split(':', 2) is [var type, var name] ? (type, name) : ("User", principal);

    private async EngineTask<AdminResult<T>> Send<TResponse, T>(
        IRequest request, RequestOptions options, Func<TResponse, (ErrorCode Error, T Value)> read)
        where TResponse : class, IResponse<TResponse>
        where T : class
    {
        var outcome = await cluster.SendToAny<TResponse>(
            request, options, isRepeatable: request is DescribeDelegationTokenRequest);
        return outcome.TryResponse(out var response) && read(response) is var (error, value)
            ? AdminResult<T>.Of([(error, null)], value)
            : AdminResult<T>.NoResponse(outcome);
    }
}

/// <summary>
/// A delegation token, with times in milliseconds since 1970. It is not a record, so that printing it shows
/// no secret.
/// </summary>
public sealed class DelegationToken
{
    public required string Id { get; init; }

    /// <summary>The password for <see cref="SaslCredentials.DelegationToken"/>.</summary>
    public required string Hmac { get; init; }

    public required string Owner { get; init; }

    public required string Requester { get; init; }

    public required IReadOnlyList<string> Renewers { get; init; }

    public long IssuedAtMs { get; init; }

    public long ExpiresAtMs { get; init; }

    public long RenewableUntilMs { get; init; }
}

/// <summary>The new end of a token's validity, in milliseconds since 1970.</summary>
public sealed record TokenExpiry(long AtMs);
