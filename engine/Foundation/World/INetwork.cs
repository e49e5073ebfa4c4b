namespace Testbed.Foundation;

/// <summary>
/// Provides TCP-like connections, real or simulated. The engine handles framing, pipelining and
/// back-pressure. Every callback runs on the owning shard as a separate work item.
/// </summary>
public interface INetwork
{
    /// <summary>
    /// Accepts connections at <paramref name="at"/> for the lifetime of the shard. Port 0 picks a free port.
    /// </summary>
    ListenResult Listen(NetworkAddress at, IConnectionHost host);

    /// <summary>
    /// Starts connecting. The host receives the outcome with <paramref name="token"/> later, never within
    /// this call.
    /// </summary>
    void Connect(NetworkAddress to, IConnectionHost host, long token, Instant deadline);
}
