using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;
using Testbed.Node.Authorization;
using Testbed.Node.Settings;

namespace Testbed.Node.Controller;

/// <summary>
/// Tracks the use of one quota key on this node, such as producer_byte_rate. Clients share an account if
/// they have the same user, client id or both, depending on the entity whose quota applies (KIP-55).
/// </summary>
/// <param name="key">The quota key.</param>
/// <param name="burstMs">For how long an unused quota accumulates.</param>
/// <param name="unit">The amount per second that a quota of 1 allows.</param>
internal sealed class QuotaLedger(string key, long burstMs, long unit = 1)
{
    private const string Default = QuotaEntity.Default;
    private const int CleanupMin = 1_000;

    private readonly SortedDictionary<QuotaEntity, TokenBucket> _accounts = [];
    private long _opened;       // accounts requested since the last cleanup
    private long _cleanupAt = CleanupMin;

    /// <summary>
    /// Returns the length of some quota windows, but at least one window and at most a day.
    /// </summary>
    public static long BurstMs(int windows, int secondsEach) =>
        Math.Min((long)Math.Max(1, windows) * secondsEach, 86_400) * 1000;

    /// <summary>Returns the sender's account; null if no quota applies.</summary>
    public TokenBucket? AccountOf(MetadataImage image, in RequestAccess access, Instant now)
    {
        if (!image.LimitsClients || access.Who is not { User: var user })
        {
            return null;
        }
        var client = access.ClientId ?? "";
        ReadOnlySpan<(string? User, string? Client)> byPrecedence =
        [
            (user, client), (user, Default), (user, null), (Default, client), (Default, Default),
            (Default, null), (null, client), (null, Default),
        ];
        foreach (var entity in byPrecedence)
        {
            if (RateOf(image, new QuotaEntity(entity.User, entity.Client, null)) is { } rate)
            {
                // An account keeps only a hash of a long client id, so that clients cannot fill the memory.
                var name = client.Length > Limits.TopicNameMaxLength
                    ? $"{StableHash.Add(StableHash.Seed, client)}"
                    : client;
                var owner = new QuotaEntity(
                    entity.User is null ? null : user, entity.Client is null ? null : name, null);
                return Open(owner, rate, now);
            }
        }
        return null;
    }

    /// <summary>Returns the account of an IP address; null if no quota applies.</summary>
    public TokenBucket? AccountOf(MetadataImage image, string address, Instant now)
    {
        var owner = new QuotaEntity(null, null, IpSyntax.Canonical(address));
        var rate = RateOf(image, owner)
            ?? RateOf(image, owner with { Ip = address })
            ?? RateOf(image, owner with { Ip = Default });
        return rate is null ? null : Open(owner, rate.Value, now);
    }

    /// <summary>Returns the amount per 1,000 seconds, so that fractional quotas become integers.</summary>
    private long? RateOf(MetadataImage image, QuotaEntity entity) =>
        image.Quotas.Find(entity)?.TryGetValue(key, out var quota) == true
            ? (long)Math.Clamp(quota * 1000 * unit, 1, 1L << 62)
            : null;

    /// <summary>
    /// A changed quota starts with a full account, so that raising it takes effect at once.
    /// </summary>
    private TokenBucket Open(QuotaEntity owner, long rate, Instant now)
    {
        if (_accounts.TryGetValue(owner, out var account) && account.PerKilosecond == rate)
        {
            return account;
        }
        if (++_opened >= _cleanupAt)
        {
            _accounts.Where(one => one.Value.IsFull(now)).ToList().ForEach(one => _accounts.Remove(one.Key));
            (_opened, _cleanupAt) = (0, Math.Max(CleanupMin, _accounts.Count));
        }
        return account is null && _accounts.Count >= Limits.QuotaAccounts && owner != default
            ? Open(default, rate, now)
            : _accounts[owner] = new TokenBucket(rate, burstMs);
    }
}
