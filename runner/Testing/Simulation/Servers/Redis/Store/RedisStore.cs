using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The keys of one run on a real server. Their deadlines are stored a century late, so that the real clock
/// never reaches them. This class deletes a key when the virtual clock has passed its deadline.
/// </summary>
internal sealed class RedisStore : IDisposable
{
    public const long ShiftMs = 3_200_000_000_000;

    private const long Never = long.MaxValue;

    private readonly ServerAddress _address;
    private readonly RedisTenant _tenant;
    private readonly Dictionary<RedisKeyName, long> _deadlines = [];    // each existing key; virtual ms
    private RedisLink? _resp3;
    private long _nextDeadline = Never;    // at or below all deadlines

    /// <exception cref="IOException">The server cannot be used.</exception>
    public RedisStore(ServerAddress address)
    {
        (_address, Link) = (address, new RedisLink(address));
        try
        {
            _tenant = new RedisTenant(address, Link);
        }
        catch (IOException)
        {
            Link.Dispose();
            throw;
        }
    }

    /// <summary>Called for each key of a write, whether or not it has changed.</summary>
    public Action<RedisKeyName>? Written { get; set; }

    /// <summary>A connection that speaks RESP2.</summary>
    public RedisLink Link { get; }

    public IEnumerable<RedisKeyName> Keys => _deadlines.Keys;

    public RedisLink LinkFor(bool isResp3) => isResp3 ? _resp3 ??= new(_address, isResp3) : Link;

    public RedisLink NewLink() => new(_address);

    public string RealName(RedisKeyName key) => $"{_tenant.Prefix}{key.Database}:{key.Name}";

    /// <summary>The virtual time since 1970 in ms; null for a missing key or one without an end.</summary>
    public long? DeadlineOf(RedisKeyName key) =>
        _deadlines.TryGetValue(key, out var deadline) && deadline != Never ? deadline : null;

    /// <summary>Call this after each command that may have changed the key.</summary>
    public void OnWritten(RedisKeyName key)
    {
        var stored = Link.Demand("PEXPIRETIME", RealName(key)).Number;
        if (stored == -2)
        {
            _deadlines.Remove(key);
        }
        else
        {
            _deadlines[key] = stored == -1 ? Never : stored - ShiftMs;
            _nextDeadline = Math.Min(_nextDeadline, _deadlines[key]);
        }
        Written?.Invoke(key);
    }

    /// <summary>As in Redis, a key still exists in the millisecond of its deadline.</summary>
    public void Expire(long nowMs)
    {
        if (_nextDeadline < nowMs)
        {
            Delete(Keys.Where(key => _deadlines[key] < nowMs));
            _nextDeadline = _deadlines.Values.DefaultIfEmpty(Never).Min();
        }
    }

    public void Delete(IEnumerable<RedisKeyName> keys)
    {
        var doomed = keys.ToList();
        if (doomed.Count > 0)
        {
            Link.Demand(["UNLINK", .. doomed.Select(RealName)]);
        }
        foreach (var key in doomed)
        {
            _deadlines.Remove(key);
            Written?.Invoke(key);
        }
    }

    /// <summary>Removes all that the run has created. Without this call, a later run does that.</summary>
    public void Clear()
    {
        Delete(Keys);
        _tenant.Leave(Link);
    }

    public void Dispose()
    {
        _tenant.Dispose();
        _resp3?.Dispose();
        Link.Dispose();
    }
}

/// <summary>A key as a program sees it, in one of the numbered databases.</summary>
internal readonly record struct RedisKeyName(int Database, string Name);
