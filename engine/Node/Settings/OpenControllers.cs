using System.Collections.Generic;
using System.Linq;
using Testbed.Client;
using Testbed.Foundation;

namespace Testbed.Node.Settings;

/// <summary>
/// Finds a controller listener that lets others past the logins of a broker. Its peers can act as a node:
/// they can read the credentials, and add users and ACLs.
/// </summary>
internal static class OpenControllers
{
    /// <param name="values">The node's settings.</param>
    /// <param name="security">Their security rules.</param>
    /// <param name="brokers">The listeners for clients and other brokers.</param>
    /// <param name="own">This node's controller listeners.</param>
    /// <param name="quorum">The addresses at which this node finds the controllers.</param>
    public static string? Problem(
        SettingValues values,
        SecuritySettings security,
        List<Listener> brokers,
        List<Listener> own,
        IEnumerable<NetworkAddress> quorum)
    {
        var clientsLogIn = brokers.Exists(it => NeedsLogin(security.Of(it)))
            && !brokers.Exists(it => IsOpen(security.Of(it), it.Address));
        var open = own.Count > 0
            ? own.Where(it => IsOpen(security.Of(it), it.Address)).Select(security.Of).FirstOrDefault()
            : security.Controller is { Protocol: SecurityProtocol.Plaintext } other
                && quorum.Any(it => IsOpen(other, it)) ? other : null;
        var waiver = Setting.Controller.NetworkIsPrivate;
        return !clientsLogIn || open is null || values.Get(waiver)
            ? null
            : $"clients must log in, but whoever reaches the controller listener {open.Name} can act as a "
                + "node. "
                + "Give it SASL or ssl.client.auth=required, or bind it to 127.0.0.1 on a single machine. If "
                + $"only the nodes can reach it, set {waiver.Name}=true";
    }

    private static bool IsOpen(ListenerSecurity listener, NetworkAddress address) =>
        !NeedsLogin(listener) && !OwnController.IsLoopback(address.Host);

    private static bool NeedsLogin(ListenerSecurity listener) => listener.Protocol.UsesSasl()
        || (listener.Protocol.UsesTls()
            && ListenerRestrictions.IsRequired(listener.Text(ListenerSecurity.ClientAuth)));
}
