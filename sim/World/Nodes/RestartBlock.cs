using Testbed.Foundation;

namespace Testbed.Sim;

/// <summary>Whether a machine has credentials or addresses with which a new process would fail.</summary>
internal sealed class RestartBlock
{
    private bool _isOfCredentials;
    private Instant? _credentialsRepairedAt;

    /// <summary>Null while the machine is in order.</summary>
    public Instant? Since { get; private set; }

    public bool HasStaleCredentials => Since is not null && _isOfCredentials;

    public void Begin(bool isOfCredentials, Instant now)
    {
        End(now);
        (_isOfCredentials, Since) = (isOfCredentials, now);
    }

    public void End(Instant now)
    {
        _credentialsRepairedAt = HasStaleCredentials ? now : _credentialsRepairedAt;
        Since = null;
    }

    /// <summary>Whether a login that has begun within this time may have had stale credentials.</summary>
    public bool HadStaleCredentials(long withinMs, Instant now) =>
        HasStaleCredentials || _credentialsRepairedAt?.PlusMs(withinMs) >= now;
}
