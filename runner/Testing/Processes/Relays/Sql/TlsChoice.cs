using System.Collections.Concurrent;
using Testbed.Foundation;

namespace Testbed.Testing.Processes.Relays;

/// <summary>
/// Decides whether a relay declines a client's TLS, and speaks TLS to the database in its place. A client
/// that prefers TLS sends the same bytes as one that requires it. So the first relay to a server tries, and
/// later relays follow its result.
/// </summary>
internal sealed class TlsChoice(NetworkAddress server)
{
    private static readonly ConcurrentDictionary<NetworkAddress, bool> NeedsTls = new();

    private volatile bool _hasDeclined;
    private volatile bool _hasEnded;

    public bool WasWrong { get; private set; }

    public bool TryDecline()
    {
        if (NeedsTls.TryGetValue(server, out var isNeeded) && isNeeded)
        {
            return false;
        }
        _hasDeclined = true;
        return true;
    }

    /// <summary>Has no effect after the first run, because faults break logins too.</summary>
    public void OnPlainLoginFailed()
    {
        if (!_hasEnded && NeedsTls.GetOrAdd(server, true))
        {
            WasWrong = true;
        }
    }

    public void EndTrial()
    {
        _hasEnded = true;
        if (_hasDeclined)
        {
            NeedsTls.TryAdd(server, false);
        }
    }
}
