namespace Testbed.Foundation;

/// <summary>
/// Encrypts connections. The engine passes the returned host to <see cref="INetwork"/> in place of its own,
/// and then sees only decrypted bytes. A connection opens before its handshake, and holds back its output
/// until the handshake has succeeded.
/// </summary>
public interface ITlsLayer
{
    /// <summary>Called once for each listener.</summary>
    IConnectionHost Accepting(IShard shard, IConnectionHost host);

    /// <summary>Called for each connect attempt. The server's certificate must match the address.</summary>
    IConnectionHost Connecting(IShard shard, IConnectionHost host, NetworkAddress to);
}
