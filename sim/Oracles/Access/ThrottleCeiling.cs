using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Foundation;

namespace Testbed.Sim.Oracles;

/// <summary>
/// Computes the longest throttle time that tenants can have earned with their bytes, for promise Q1. Each
/// request counts as if the broker had charged it as late as possible.
/// </summary>
internal sealed class ThrottleCeiling
{
    private const int EnvelopeBytesMax = 500;    // what a broker may charge beside the records

    private readonly List<(TenantCall Call, string Key)> _unanswered = [];
    private readonly List<(TenantCall Call, string Key, Instant At, long Bytes)> _answered = [];

    public void OnRequest(TenantCall call, string key) => _unanswered.Add((call, key));

    public void OnResponse(TenantCall call, string key, Instant now, long bytes)
    {
        _unanswered.Remove((call, key));
        _answered.Add((call, key, now, bytes + EnvelopeBytesMax));
    }

    /// <summary>
    /// Returns the most time in which the account of an answered call fills again. Returns null if another
    /// request may have been charged with an unknown amount.
    /// </summary>
    public double? RefillMs(TenantCall call, string key, double bytesPerMs)
    {
        if (_unanswered.Exists(it => it.Key == key && MayShare(it.Call, call)))
        {
            return null;
        }
        var (bytes, mostMs) = (0L, 0.0);
        foreach (var use in _answered.Where(it => it.Key == key && MayShare(it.Call, call)).Reverse())
        {
            bytes += use.Bytes;
            var repaidMs = use.At < call.SentAt ? call.SentAt.MsSince(use.At) : 0;
            mostMs = Math.Max(mostMs, bytes / bytesPerMs - repaidMs);
        }
        return mostMs;
    }

    private static bool MayShare(TenantCall one, TenantCall other) => one.Broker == other.Broker
        && (one.Tenant.User == other.Tenant.User || one.Tenant.ClientId == other.Tenant.ClientId);
}
