using Testbed.Foundation;

namespace Testbed.Net;

/// <summary>
/// Rate-limits the trace events of a persistent or recurring problem. Allows the first event, and then at
/// most one per <see cref="NetLimits.ReminderMs"/>.
/// </summary>
internal sealed class Reminder
{
    private Instant? _last;

    /// <summary>Returns true if the event should be emitted now.</summary>
    public bool TryRemind(Instant now)
    {
        if (_last is { } last && now < last.PlusMs(NetLimits.ReminderMs))
        {
            return false;
        }
        _last = now;
        return true;
    }
}
