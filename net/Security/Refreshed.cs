using System;
using System.Threading;

namespace Testbed.Net;

/// <summary>
/// A value from a file or a URL that a timer loads again, so that the shard never waits for it. After a
/// failure the previous value stays, and the timer retries.
/// </summary>
internal sealed class Refreshed<T> : IDisposable
    where T : class
{
    private const long PauseMinMs = 1_000;
    private const long RetryMs = 10_000;

    private readonly Func<(T Value, long ValidMs)> _load;
    private readonly Action<string> _onFailure;
    private readonly Timer _timer;
    private volatile T _value;
    private long _askedAtMs;

    /// <summary>Loads the first value on the calling thread, and throws if that fails.</summary>
    /// <param name="load">Returns the value and the time until the next load.</param>
    /// <param name="onFailure">Called on another thread when a later load has failed.</param>
    public Refreshed(Func<(T Value, long ValidMs)> load, Action<string> onFailure)
    {
        (_load, _onFailure) = (load, onFailure);
        (_value, var validMs) = load();
        _timer = new Timer(_ => Refresh());
        Schedule(validMs);
    }

    public T Value => _value;

    /// <summary>
    /// Loads the value early. Peers can cause this, so it happens at most every ten seconds.
    /// </summary>
    public void RefreshSoon()
    {
        if (Environment.TickCount64 - _askedAtMs >= RetryMs)
        {
            _askedAtMs = Environment.TickCount64;
            _timer.Change(0, Timeout.Infinite);
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Refresh()
    {
        var validMs = RetryMs;
        try
        {
            (_value, validMs) = _load();
        }
        catch (SecuritySettingException error)
        {
            _onFailure(error.Message);
        }
        Schedule(validMs);
    }

    private void Schedule(long ms) =>
        _timer.Change(Math.Clamp(ms, PauseMinMs, int.MaxValue), Timeout.Infinite);
}
